/** Spanish texts of the frame around the pages. */
export const spanish: Readonly<Record<string, string>> = {
  'My bids': 'Mis pujas',
  Reload: 'Recargar',
  'This site has been updated. Please reload the page.':
    'Este sitio se ha actualizado. Vuelve a cargar la página.',
  'Part of this page is missing. Please reload the page.':
    'Falta una parte de esta página. Vuelve a cargarla.',
  'Part of this page has not loaded yet. Retrying.':
    'Una parte de esta página aún no se ha cargado. Reintentando.',
  Home: 'Inicio',
  'The site cannot take bids right now': 'El sitio no puede aceptar pujas ahora',
  'The site is not responding. Retrying': 'El sitio no responde. Reintentando',
  'This page may be out of date': 'Puede que esta página no esté al día',
  'You are offline': 'No tienes conexión',
  'You were in the lead': 'Ibas en cabeza',
  'Enter the buyer’s paddle number.': 'Introduce el número de paleta del comprador.',
  'The reserve has not been met.': 'No se ha alcanzado el precio de reserva.',
  'This change would delete written bids.': 'Este cambio eliminaría pujas por escrito.',
  'That is lower than the bid you have already left.': 'Es menos que la puja que ya has dejado.',
}
