/** The Spanish texts of the exchange that only its pages use. */
export const spanish: Readonly<Record<string, string>> = {
  'Traded {0}': 'Has negociado {0}',
  'Bought {0}': 'Has comprado {0}',
  'Sold {0}': 'Has vendido {0}',
  'Nothing was traded.': 'No se ha negociado nada.',
  '{0} at an average of {1}, with a fee of {2}.': '{0} a un precio medio de {1}, con un cargo de {2}.',
  'Your order was placed. See your orders and trades for the result.':
    'Tu orden se ha registrado. Consulta el resultado en tus órdenes y operaciones.',
  'There was no immediate match at {0} or better.': 'No había contrapartida inmediata a {0} o mejor.',
  'You would have traded with yourself.': 'Habrías negociado con tu propia orden.',
  'Lots cancelled: {0}.': 'Lotes cancelados: {0}.',
  'Your recent trades': 'Tus últimas operaciones',
  'You have no recent trades.': 'No tienes operaciones recientes.',
  'You have no account in this market. Ask the auction house to open one.':
    'No tienes cuenta en este mercado. Pide a la casa de subastas que te abra una.',
  'Register or sign in, and trade with play money.':
    'Regístrate o inicia sesión, y opera con dinero ficticio.',
  'While the demo runs, it opens an account with play money for everybody who registers.':
    'Mientras la demostración está en marcha, abre una cuenta con dinero ficticio a quien se registra.',
  'Staff accounts cannot trade. Open this page in a private window, and register there.':
    'Las cuentas del personal no pueden operar. Abre esta página en una ventana privada y regístrate allí.',
}
