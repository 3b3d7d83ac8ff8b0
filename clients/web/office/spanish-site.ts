/** Spanish texts of the organisation's look and of the guided first run. */
export const spanish: Readonly<Record<string, string>> = {
  'Bidders see it on every page and in every e-mail.':
    'Los postores lo ven en todas las páginas y en todos los correos.',
  Logo: 'Logotipo',
  'Remove the logo': 'Quitar el logotipo',
  'It is also the icon in the browser’s tab.': 'También es el icono de la pestaña del navegador.',
  Colour: 'Color',
  'Buttons and links use it, darker or lighter where text would be hard to read.':
    'Se usa en botones y enlaces, más oscuro o más claro donde el texto no se leería bien.',
  'For new sales.': 'Para los remates nuevos.',
  'Set up your first sale': 'Prepara tu primer remate',
  'Get started': 'Empezar',
  'Kind of sale': 'Tipo de remate',
  Guests: 'Invitados',
  'Your organisation': 'Tu organización',
  'Save and continue': 'Guardar y continuar',
  'Guests scan this code, or open the address below.':
    'Los invitados escanean este código o abren la dirección de abajo.',
  'QR code for the sale': 'Código QR del remate',
  'Public contact details': 'Datos de contacto públicos',
  'Everybody sees these at the foot of each page. Give each detail its own line.':
    'Todo el mundo los ve al pie de cada página. Escribe cada dato en una línea.',
}
