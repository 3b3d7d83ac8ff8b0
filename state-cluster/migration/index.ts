/**
 * Migrates data directories and backups written by version 0.1.0 (commit 7d344b9) to the current format.
 *
 *   checkpoint + log ──old-group.ts──► old rows, old events ──convert-*.ts──► a checkpoint of today, with an empty log
 *
 * folder.ts and backup.ts apply the conversion to a directory and to a backup. Source: docs/operating/compatibility.md.
 */
export { migrateBackupRecords } from './backup.ts'
export { type Migrated, migratingFolder, openMigrated } from './folder.ts'
