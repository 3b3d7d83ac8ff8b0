/** Spanish for the picture of the cluster. Most of its texts are in protocol/operating/cluster-picture.ts. */
import { spanishProblems } from '../../../protocol/operating/member-problems-spanish.ts'

export const spanish: Readonly<Record<string, string>> = {
  Cluster: 'Clúster',
  'This view is not current.': 'Esta vista no está al día.',
  Machines: 'Máquinas',
  Machine: 'Máquina',
  Release: 'Versión',
  'Add a machine': 'Añadir una máquina',
  'Create invitation': 'Crear invitación',
  Command: 'Comando',
  'Serving bidders': 'Atiende a los postores',
  'Not serving bidders': 'No atiende a los postores',
  'No bid is taken here, because a restored copy has replaced this cluster.':
    'Aquí no se aceptan pujas, porque una copia restaurada ha sustituido a este clúster.',
  'Not responding': 'No responde',
  'Not responding since {0}': 'No responde desde el {0}',
  'You are using this one': 'Estás usando esta',
  'Does not vote yet': 'Aún no vota',
  'This list is not current.': 'Esta lista no está al día.',
  'With three machines, bidding continues when any one of them fails.':
    'Con tres máquinas, las pujas continúan aunque falle cualquiera de ellas.',
  'Machines that can fail while bidding continues: {0}.':
    'Máquinas que pueden fallar sin que se detengan las pujas: {0}.',
  'First restart this server with the option below, then return here. Replace HOST with the address at which the other machines reach it.':
    'Primero reinicia este servidor con la opción de abajo y vuelve aquí. Sustituye HOST por la dirección con la que lo alcanzan las demás máquinas.',
  'Option for martillo start': 'Opción de martillo start',
  'Your data stays as it is.': 'Tus datos se conservan tal como están.',
  'Install the same release of Martillo on the new machine. An invitation lets one machine join, and gives it all data and keys.':
    'Instala la misma versión de Martillo en la máquina nueva. Una invitación permite que se una una sola máquina, y le da todos los datos y las claves.',
  'Run this on the new machine, with its address in place of HOST. It works once, until {0}. Keep it private.':
    'Ejecuta esto en la máquina nueva, con su dirección en lugar de HOST. Sirve una sola vez, hasta el {0}. No lo compartas.',
  'Remove {0}? This is final: it can return only as a new, empty machine. Its disk keeps a copy of all data and keys.':
    '¿Eliminar {0}? Es definitivo: solo podrá volver como una máquina nueva y vacía. Su disco conserva una copia de todos los datos y las claves.',
  'With fewer than three machines, one failure can stop the bidding.':
    'Con menos de tres máquinas, un solo fallo puede detener las pujas.',
  'This page is served by that machine, so you may have to continue on another one.':
    'Esta página la sirve esa máquina, así que quizá tengas que continuar en otra.',
  '{0} was removed.': 'Se ha eliminado {0}.',
  '{0} was not removed, because too few of the other machines are running. Start them first.':
    'No se ha eliminado {0}, porque hay muy pocas de las demás máquinas en servicio. Inícialas primero.',
  ...spanishProblems,
  'Bidding continues, but check {0}': 'Las pujas continúan, pero revisa {0}',
  'Led by {0}.': 'Lidera: {0}.',
  '{0} replaced {1} as leader': '{0} sustituyó a {1} como líder',
  'Needs repair': 'Necesita reparación',
  'No machine is spare now. Repair or replace the one that has a problem.':
    'Ahora no sobra ninguna máquina. Repara o sustituye la que tiene un problema.',
  'First give it these settings, with the same values as on the other machines: {0}':
    'Antes, ponle estos ajustes con los mismos valores que en las demás máquinas: {0}',
  'Recent failovers': 'Relevos recientes',
  'Everything is running': 'Todo funciona',
  'Bidding continues without {0}': 'Las pujas continúan sin {0}',
  'Bidding has stopped': 'Las pujas se han detenido',
  '{0} ago': 'hace {0}',
  'group {0}': 'grupo {0}',
  'One process does all the work. If it stops, bidding waits until it is restarted.':
    'Un solo proceso hace todo el trabajo. Si se detiene, las pujas esperan hasta que se reinicie.',
  'State nodes up: {0} of {1}.': 'Nodos de estado en servicio: {0} de {1}.',
  'There is no leader.': 'No hay líder.',
  'An election needs {0}.': 'Para una elección hacen falta {0}.',
  'Node {0} leads.': 'El nodo {0} es el líder.',
  'Nodes {0} lead.': 'Los nodos {0} son los líderes.',
  'If one more fails, bidding stops.': 'Si falla uno más, las pujas se detienen.',
  'The cluster can lose {0} more.': 'El clúster puede perder {0} más.',
  'Nothing can be saved. Check the disk and the log.':
    'No se puede guardar nada. Revise el disco y el registro.',
  'The leader cannot apply an entry: run martillo state set-aside.':
    'El líder no puede aplicar una entrada: ejecute martillo state set-aside.',
  'Nothing commits. Check the disks and the network of the state nodes.':
    'No se confirma nada. Revise los discos y la red de los nodos de estado.',
  'No server reaches the leader.': 'Ningún servidor llega al líder.',
  'No server is up.': 'No hay ningún servidor en servicio.',
  'cut off from the leader': 'sin conexión con el líder',
  'reaches the leader through a follower': 'llega al líder a través de un seguidor',
  stalled: 'atascado',
  'The state of the cluster is unknown': 'Se desconoce el estado del clúster',
  'The server does not respond.': 'El servidor no responde.',
  'Last seen: {0}': 'Último estado: {0}',
  'auctions: {0}': 'subastas: {0}',
  up: 'en servicio',
  Servers: 'Servidores',
  'Take bids, push prices and close auctions on time.':
    'Reciben las pujas, envían los precios y cierran las subastas a su hora.',
  'Bidders connect to any server, by WebSocket or HTTP':
    'Quien puja se conecta a cualquier servidor, por WebSocket o HTTP',
  leader: 'líder',
  follower: 'seguidor',
  joining: 'incorporándose',
  'node {0}': 'nodo {0}',
  'groups: {0}': 'grupos: {0}',
  'up to date': 'al día',
  'entries behind: {0}': 'entradas de retraso: {0}',
  'State nodes': 'Nodos de estado',
  'Agree on one order of bids with Raft. A bid is acknowledged once a majority has it on disk.':
    'Acuerdan con Raft un único orden de las pujas. Una puja se confirma cuando la mayoría la tiene en disco.',
  'Every bid goes to the leader': 'Cada puja va al líder',
  active: 'activo',
  standby: 'en reserva',
  Monitors: 'Monitores',
  'Move a dead server’s auctions to the others.': 'Pasan las subastas de un servidor caído a los demás.',
  Heartbeats: 'Latidos',
  notifier: 'notificador',
  'in the outbox: {0}': 'por publicar: {0}',
  'in the queue: {0}': 'en la cola: {0}',
  Queue: 'Cola',
  'Delivers webhooks, push and e-mail, in order for each buyer.':
    'Entrega webhooks, avisos push y correos, en orden para cada comprador.',
  down: 'caído',
  'down for {0}': 'caído desde hace {0}',
  'can lose {0} more': 'puede perder {0} más',
  'in this process': 'en este proceso',
  'not needed with one server': 'no hacen falta con un solo servidor',
  'none to spare': 'sin margen',
  'none is known to be up': 'no consta ninguno en servicio',
  'Node {0} replaced node {1} as leader': 'El nodo {0} relevó al nodo {1} como líder',
  '{0} replaced {1} as the active monitor': '{0} relevó a {1} como monitor activo',
  '{0} took over from {1}; auctions moved: {2}': '{0} relevó a {1}; subastas trasladadas: {2}',
}
