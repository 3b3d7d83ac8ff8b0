/** Spanish for "E-mail, cards and backup" and "Ready for guests?". */
export const spanish: Readonly<Record<string, string>> = {
  Webhooks: 'Webhooks',
  'This version has new features and fixes that wait to be switched on.':
    'Esta versión tiene funciones y correcciones nuevas pendientes de activar.',
  'To create a key, open this page over HTTPS, or at 127.0.0.1 on the server itself.':
    'Para crear una clave, abre esta página por HTTPS, o en 127.0.0.1 en el propio servidor.',
  'Ready for guests?': '¿Listo para los invitados?',
  'Set up e-mail': 'Configurar el correo',
  'Send anyway': 'Enviar de todos modos',
  'Links in e-mail lead to {0}, which guests cannot open from home or with mobile data.':
    'Los enlaces de los correos llevan a {0}, que los invitados no pueden abrir desde casa ni con datos móviles.',
  'Stripe is in live mode: cards are charged.': 'Stripe está en modo real: se cobra a las tarjetas.',
  'Stripe is in test mode: no money moves.': 'Stripe está en modo de prueba: no se mueve dinero.',
  'Guests cannot pay by card.': 'Los invitados no pueden pagar con tarjeta.',
  'Stripe reports payments through a webhook.': 'Stripe comunica los pagos mediante un webhook.',
  'There is no webhook, so Martillo asks Stripe for payments regularly.':
    'No hay webhook, así que Martillo consulta los pagos a Stripe periódicamente.',
  'After-sale orders use this change from the next restart.':
    'Los pedidos de posventa usarán este cambio tras el próximo reinicio.',
  'Card payments': 'Pagos con tarjeta',
  'Replace the live key? Saved cards and refunds work only with a live key of the same Stripe account.':
    '¿Sustituir la clave real? Las tarjetas guardadas y los reembolsos solo funcionan con una clave real de la misma cuenta de Stripe.',
  'Secret key': 'Clave secreta',
  'Fixed by the server’s own settings.': 'Lo fijan los ajustes del propio servidor.',
  'Leave it empty to keep the saved one.': 'Déjala vacía para conservar la guardada.',
  'The test failed, and nothing was changed. {0}': 'La prueba falló y no se cambió nada. {0}',
  '{0} Press Save to use these settings.': '{0} Pulsa Guardar para usar estos ajustes.',
  '{0} The settings are saved and in use.': '{0} Los ajustes están guardados y en uso.',
  'Turn this off? To turn it on again, you must enter its settings again.':
    '¿Desactivarlo? Para activarlo de nuevo tendrás que volver a escribir sus ajustes.',
  'Turn off': 'Desactivar',
  Test: 'Probar',
  'Use your address as the user name, and create an app password in your account’s security settings.':
    'Usa tu dirección como usuario y crea una contraseña de aplicación en los ajustes de seguridad de tu cuenta.',
  'Use the SMTP login from the provider’s dashboard, and a sender that you have verified there.':
    'Usa las credenciales SMTP del panel del proveedor y un remitente que hayas verificado allí.',
  'Your administrator must allow SMTP login with a password for this mailbox.':
    'Tu administrador debe permitir el acceso SMTP con contraseña a este buzón.',
  'Write the port and the daily limit with digits only.':
    'Escribe el puerto y el límite diario solo con cifras.',
  'Guests get no invitations or notices by e-mail.':
    'Los invitados no reciben invitaciones ni avisos por correo.',
  'Mail provider': 'Proveedor de correo',
  'Another provider': 'Otro proveedor',
  'Mail server': 'Servidor de correo',
  Port: 'Puerto',
  'User name': 'Usuario',
  Password: 'Contraseña',
  'Sender’s address': 'Dirección del remitente',
  'Daily limit of messages': 'Límite diario de mensajes',
  'Send the test message to': 'Enviar el mensaje de prueba a',
  'The continuous backup is set up.': 'La copia de seguridad continua está configurada.',
  'The backup goes to {0}.': 'La copia de seguridad se guarda en {0}.',
  'This server knows of no continuous backup.':
    'A este servidor no le consta ninguna copia de seguridad continua.',
  'A test file was written and read back.': 'Se escribió y se volvió a leer un archivo de prueba.',
  'Keep the backup in': 'Guardar la copia en',
  'S3-compatible storage': 'Almacenamiento compatible con S3',
  'A folder on the server, such as a USB drive': 'Una carpeta del servidor, como una memoria USB',
  Bucket: 'Nombre del bucket',
  Endpoint: 'Punto de conexión',
  'Your provider’s S3 address. Leave it empty for AWS.':
    'La dirección S3 de tu proveedor. Déjala vacía para AWS.',
  Region: 'Región',
  'Access key ID': 'ID de la clave de acceso',
  'Secret access key': 'Clave de acceso secreta',
  'Full path of the folder': 'Ruta completa de la carpeta',
  'Public encryption key': 'Clave pública de cifrado',
  'Keep backup-key.txt away from the server. Without that file, nobody can restore the backup.':
    'Guarda backup-key.txt fuera del servidor. Sin ese archivo nadie puede restaurar la copia.',
  'Without a key, anyone who gets the backup can read your guests’ details.':
    'Sin clave, quien obtenga la copia podrá leer los datos de tus invitados.',
  'Create and download a key': 'Crear y descargar una clave',
  'Public address': 'Dirección pública',
  Certificate: 'Certificado',
  Clock: 'Reloj',
  'After-sale services': 'Servicios de posventa',
  'Parked orders': 'Pedidos detenidos',
  'These services are running: {0}.': 'Estos servicios funcionan: {0}.',
  'The after-sale services are not ready yet.': 'Los servicios de posventa aún no están listos.',
  'An after-sale service is not working: {0}': 'Un servicio de posventa no funciona: {0}',
  'Orders wait for a provider: {0}': 'Hay pedidos que esperan a un proveedor: {0}',
  'No order is parked.': 'No hay pedidos detenidos.',
  'Parked orders cannot be counted while a service is down.':
    'No se pueden contar los pedidos detenidos mientras un servicio no funciona.',
  Upgrade: 'Actualización',
  'The new features and fixes are off, because HOLD_MARTILLO_UPGRADE keeps the way back to {0}.':
    'Las funciones y correcciones nuevas están desactivadas, porque HOLD_MARTILLO_UPGRADE permite volver a {0}.',
  'The new features and fixes are off until these processes run the new version: {0}.':
    'Las funciones y correcciones nuevas están desactivadas hasta que estos procesos usen la versión nueva: {0}.',
  'The new features and fixes switch on by themselves: {0}.':
    'Las funciones y correcciones nuevas se activan solas: {0}.',
  'The upgrade needs a backup: {0}': 'La actualización necesita una copia de seguridad: {0}',
  'Parked orders, which wait for a person: {0}.': 'Pedidos detenidos, que esperan a una persona: {0}.',
  'Disk space': 'Espacio en disco',
  'In order': 'En orden',
  'Take note': 'Atención',
  Failing: 'Falla',
  'Guests open {0}.': 'Los invitados abren {0}.',
  '{0} works only on the local network. Links will not work from home.':
    '{0} solo funciona en la red local. Los enlaces no funcionarán desde casa.',
  '{0} works only on this computer. Start Martillo with --domain or --lan.':
    '{0} solo funciona en este equipo. Inicia Martillo con --domain o --lan.',
  'It is valid until {0}.': 'Es válido hasta {0}.',
  'Your proxy provides HTTPS, so its certificate is not checked here.':
    'Tu proxy proporciona HTTPS, así que su certificado no se comprueba aquí.',
  'Connections are not encrypted. On the internet, start Martillo with --domain.':
    'Las conexiones no están cifradas. En internet, inicia Martillo con --domain.',
  'The certificate is valid only until {0}. Renew it.': 'El certificado solo es válido hasta {0}. Renuévalo.',
  'The certificate cannot be renewed: {0}': 'No se puede renovar el certificado: {0}',
  'E-mail is not being sent: {0}': 'El correo no se está enviando: {0}',
  'Some messages are delayed and will be tried again: {0}':
    'Algunos mensajes se han retrasado y se volverán a intentar: {0}',
  '{0} is on the same disk as the data, so one failure would lose both. Connect the backup drive, or choose another place.':
    '{0} está en el mismo disco que los datos, así que una sola avería acabaría con ambos. Conecta la unidad de la copia o elige otro lugar.',
  'Notification queue': 'Cola de notificaciones',
  'Picture bucket': 'Almacén de imágenes',
  'Identity provider': 'Proveedor de identidad',
  'Log collector': 'Colector de registros',
  'Trace collector': 'Colector de trazas',
  'Logs of other processes': 'Registros de otros procesos',
  'No event is overdue.': 'Ningún evento lleva retraso.',
  'An event has waited {0} minutes for your site. The Marketplace page shows why.':
    'Un evento lleva {0} minutos esperando a tu sitio. La página Plataforma muestra el motivo.',
  'Backup download': 'Descarga de la copia',
  'Report runs': 'Ejecuciones de informes',
  'The mail server has taken {0} seconds for a message, so mail is late.':
    'El servidor de correo ha tardado {0} segundos con un mensaje, así que el correo llega tarde.',
  'No call is failing.': 'No falla ninguna llamada.',
  'The last call failed, over an hour ago: {0}': 'La última llamada falló, hace más de una hora: {0}',
  'Notifications wait for the queue: {0}': 'Las notificaciones esperan a la cola: {0}',
  'Pictures cannot be uploaded or shown: {0}': 'No se pueden subir ni mostrar imágenes: {0}',
  'The identity provider is failing, so its users may be unable to sign in: {0}':
    'El proveedor de identidad falla, así que sus usuarios quizá no puedan iniciar sesión: {0}',
  'The last call failed: {0}': 'La última llamada falló: {0}',
  'Card payments cannot be read: {0}': 'No se pueden consultar los pagos con tarjeta: {0}',
  'Nothing is backed up in drill mode.': 'En el modo de simulacro no se hace copia de seguridad.',
  'Auction time agrees with the server and with this device.':
    'La hora de la subasta coincide con el servidor y con este dispositivo.',
  'Auction time differs from the server’s clock by {0} seconds, so lots may close at the wrong time.':
    'La hora de la subasta difiere {0} segundos del reloj del servidor, así que los lotes pueden cerrarse a deshora.',
  'If auction time is ten minutes or more behind, correcting it moves timed lots whose close has passed to a later day.':
    'Si la hora de la subasta va diez minutos o más atrasada, al corregirla pasan a otro día los lotes cuya hora de cierre ya ha pasado.',
  'Correct the server’s clock, then run: martillo house shift-clock --to now':
    'Corrige el reloj del servidor y ejecuta: martillo house shift-clock --to now',
  'Auction time differs from this device by {0} seconds. Check both clocks.':
    'La hora de la subasta difiere {0} segundos de este dispositivo. Revisa ambos relojes.',
  '{0} GiB are free.': 'Hay {0} GiB libres.',
  'Only {0} GiB are free. Free some space, because bidding stops when the disk is full.':
    'Solo quedan {0} GiB libres. Libera espacio, porque las pujas se detienen cuando el disco se llena.',
  'Failing checks': 'Comprobaciones que fallan',
  'Stripe accepted the key, and opened pages for paying and for saving a card.':
    'Stripe aceptó la clave y abrió páginas para pagar y para guardar una tarjeta.',
  'Copy it from API keys in Stripe’s dashboard. It begins with sk_ or rk_.':
    'Cópiala de «Claves de API» en el panel de Stripe. Empieza por sk_ o rk_.',
  'A restricted key needs these permissions: {0}.': 'Una clave restringida necesita estos permisos: {0}.',
  'Some recent messages were refused: {0}': 'Se rechazaron algunos mensajes recientes: {0}',
  'The latest messages were all refused. Check that your provider lets this account write to anyone. {0}':
    'Se rechazaron todos los últimos mensajes. Comprueba que tu proveedor permite a esta cuenta escribir a cualquier persona. {0}',
  'Stripe refuses payments or refunds: {0}': 'Stripe rechaza pagos o reembolsos: {0}',
  'A new account cannot write to bidders until Amazon grants it production access.':
    'Una cuenta nueva no puede escribir a los postores hasta que Amazon le conceda acceso de producción.',
  'Also test an address at another domain, because some accounts refuse those.':
    'Prueba también una dirección de otro dominio, porque algunas cuentas las rechazan.',
  'The provider’s smallest plan allows {0}. Enter the limit of your own plan.':
    'El plan más pequeño del proveedor permite {0}. Escribe el límite de tu plan.',
  'Enter the limit of your plan, if it has one.': 'Escribe el límite de tu plan, si lo tiene.',
  'Refunded in Stripe’s dashboard': 'Reembolsado desde el panel de Stripe',
  'Stripe has refunded this amount, but no credit note explains it. The buyer is not asked or charged for it until you decide. If a lot was returned, open the invoice and credit that lot instead.':
    'Stripe ha reembolsado este importe, pero ninguna nota de crédito lo explica. No se le pide ni se le cobra al comprador hasta que decidas. Si se devolvió un lote, abre la factura y abona ese lote.',
  'The buyer keeps it: issue a credit note': 'El comprador se lo queda: emitir una nota de crédito',
  'The buyer owes it: ask for it again': 'El comprador lo debe: volver a pedírselo',
  'Nothing is charged until you resolve this buyer’s payment problem.':
    'No se cobra nada hasta que resuelvas el problema de pago de este comprador.',
  'Decide in Payment problems': 'Decidir en Problemas de pago',
  'Reason on the credit note': 'Motivo en la nota de crédito',
  'The payment page did not open': 'La página de pago no se abrió',
  'This buyer tried to pay, but Stripe opened no page. Correct the cause and ask them to try again, or record another payment.':
    'Este comprador intentó pagar, pero Stripe no abrió la página. Corrige la causa y pídele que lo intente de nuevo, o registra otro pago.',
}
