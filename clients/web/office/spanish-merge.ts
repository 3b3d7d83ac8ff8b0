/** The Spanish texts of merging records, and of the state of invitations. */
export const spanish: Readonly<Record<string, string>> = {
  'Merge two records': 'Fusionar dos fichas',
  'Two bidders share this e-mail address. Whoever reads it can sign in as either.':
    'Dos postores comparten este correo. Quien lo lea puede entrar como cualquiera de los dos.',
  'Likely duplicates': 'Posibles duplicados',
  Compare: 'Comparar',
  'No two records look like the same person.': 'No hay dos fichas que parezcan de la misma persona.',
  'Record to keep': 'Ficha que se conserva',
  'Second record': 'Segunda ficha',
  'There are more. Merge these first, or choose a sale.': 'Hay más. Fusiona primero estas o elige un remate.',
  'Find the second record of {0}': 'Busca la segunda ficha de {0}',
  'The name will be {0}. Both phones stay signed in.':
    'El nombre será {0}. La sesión sigue abierta en ambos teléfonos.',
  'Sign-in by e-mail: {0}': 'Acceso por correo: {0}',
  'Not kept: {0}': 'No se conserva: {0}',
  'One record is blocked, so the person will be blocked.':
    'Una ficha está bloqueada, así que la persona quedará bloqueada.',
  'Consignments keep their terms and statements.':
    'Las consignaciones conservan sus condiciones y estados de cuenta.',
  '{0}: keeps paddle {1}.': '{0}: conserva la paleta {1}.',
  '{0}: paddle {1} becomes paddle {2}.': '{0}: la paleta {1} pasa a ser la {2}.',
  'Lots with bids: {0}. Purchases: {1}. Pledges: {2}. Invoices: {3}.':
    'Lotes con pujas: {0}. Compras: {1}. Aportaciones: {2}. Facturas: {3}.',
  'The two have bid against each other on these lots, whose prices may fall: {0}':
    'Han pujado entre sí en estos lotes, cuyos precios pueden bajar: {0}',
  'The records are merged, except in: {0}': 'Las fichas se han fusionado, salvo en: {0}',
  '{0} now has one account.': '{0} ya tiene una sola cuenta.',
  'Keep the second instead': 'Conservar la segunda',
  'Merge for good': 'Fusionar definitivamente',
  'A merge cannot be undone, and whoever holds either phone gets the whole account. Two people who share a bill need a link instead.':
    'La fusión no se puede deshacer, y quien tenga cualquiera de los teléfonos accede a toda la cuenta. Si son dos personas que comparten factura, vincúlalas.',
  'Invited by e-mail': 'Con invitación por correo',
  'Same e-mail address as the consignor {0}': 'Mismo correo que el consignante {0}',
  'E-mail bounced: check the address': 'Correo rechazado: revisa la dirección',
  'News by e-mail has stopped': 'Ya no se le envían novedades por correo',
  'Find duplicates': 'Buscar duplicados',
  Merge: 'Fusionar',
  'Merged two records of one person': 'Fusionó dos fichas de una persona',
}
