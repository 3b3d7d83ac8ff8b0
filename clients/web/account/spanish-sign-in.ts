/** The Spanish texts of the page that asks for a sign-in. */
export const spanish: Readonly<Record<string, string>> = {
  'Sign in to see this page': 'Inicia sesión para ver esta página',
  'You do not have access to this page': 'No tienes acceso a esta página',
  'This page is for staff.': 'Esta página es para el personal.',
  'This page is for sellers.': 'Esta página es para vendedores.',
  'This page is for operators and auditors.': 'Esta página es para operadores y auditores.',
  'This page is for operators.': 'Esta página es para operadores.',
  'Open your sign-in link in this browser, or ask the operator for one.':
    'Abre tu enlace de acceso en este navegador, o pide uno al operador.',
  'Ask the operator for a sign-in link.': 'Pide un enlace de acceso al operador.',
  'If you run this server, the command “martillo sign-in” prints a sign-in link.':
    'Si administras este servidor, el comando «martillo sign-in» muestra un enlace de acceso.',
}
