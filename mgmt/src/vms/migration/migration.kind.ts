/** Networks follow this record, to connect a VM on its target host before it arrives. */
export { migrationRecord } from './compatibility.ts'
