/**
 * The only door of the server, as a process or as a role.
 *
 * Reading the environment, signals and exits are left to `main.ts`. Invariant: once `startServer` resolves, the port
 * is open and every part runs; once `close` resolves, no part runs and the port is free; a start that fails leaves
 * nothing running. Source: ARCHITECTURE.md, "Processes".
 */
export { changeSecret, SecretFileError, secretFile } from './auth/secrets.ts'
export { isStorageLocation, type ServerConfig, serverSection } from './config.ts'
export type { OrderDesk } from './http/after-sale-routes.ts'
export type { OpenBackup } from './http/backup-routes.ts'
export type { SearchLogs } from './http/report-routes.ts'
export type { NotificationSink } from './jobs/publisher.ts'
export { fileNamed, matchesName } from './pictures/picture.ts'
export { type RunningServer, type ServerLoad, type ServerOptions, startServer } from './server.ts'
export { ListenError } from './transport/socket.ts'
export { EdgeUnavailableError } from './transport/uws.ts'
