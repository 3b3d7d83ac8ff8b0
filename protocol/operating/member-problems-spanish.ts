/** The Spanish of member-problems.ts, for the office and the operators' mail. */
export const spanishProblems: Readonly<Record<string, string>> = {
  'It does not respond. Start it again, or remove it and add another machine.':
    'No responde. Vuelve a iniciarla, o elimínala y añade otra máquina.',
  'wrong data folder': 'carpeta de datos equivocada',
  'It responds with another key, so it runs with the wrong data folder. Stop it and mount its disk, or replace it.':
    'Responde con otra clave, así que usa una carpeta de datos equivocada. Detenla y monta su disco, o sustitúyela.',
  'not serving': 'no atiende',
  'Its server is starting or hangs. If this lasts, restart it.':
    'Su servidor se está iniciando o está bloqueado. Si sigue así, reiníciala.',
  'not replicating': 'no replica',
  'Its replica follows no leader. Check its log, and its connection to the other machines.':
    'Su réplica no sigue a ningún líder. Revisa su registro y su conexión con las demás máquinas.',
  'disk full': 'disco lleno',
  'Its disk is full, so it stores no bids. Free some space, and it continues by itself.':
    'Su disco está lleno, así que no guarda pujas. Libera espacio y continuará por sí sola.',
  'slow disk': 'disco lento',
  'Its disk is slow or hangs. Check it with your provider, or replace the machine.':
    'Su disco va lento o está bloqueado. Consulta a tu proveedor o sustituye la máquina.',
  'low disk space': 'poco espacio en disco',
  'Its disk is nearly full. Free some space.': 'Su disco está casi lleno. Libera espacio.',
  'wrong clock': 'reloj desajustado',
  'Its clock differs from the others. Synchronize it with NTP.':
    'Su reloj difiere del de las demás. Sincronízalo con NTP.',
  'other settings': 'otros ajustes',
  'It lacks these settings, or has other values: {0}. Give all machines the same.':
    'Le faltan estos ajustes, o tiene otros valores: {0}. Pon los mismos en todas las máquinas.',
  'called by another cluster': 'recibe llamadas de otro clúster',
  'Another cluster expects one of its members at this address. Check that the right data disk is mounted.':
    'Otro clúster espera a uno de sus miembros en esta dirección. Comprueba que está montado el disco de datos correcto.',
  'Read its log.': 'Lee su registro.',
}
