import { asText } from '../../core/lib/csv.ts'
import type { AssessedVm } from './assessment.schema.ts'

const messages = ({ findings }: AssessedVm, areBlockers: boolean) =>
  findings.flatMap(({ isBlocker, message }) => (isBlocker === areBlockers ? message : [])).join('\n')

/** Whole numbers, which mean the same in every locale. */
const COLUMNS: Record<string, (vm: AssessedVm, mibPerSecond: number) => string | number> = {
  VM: vm => vm.name,
  Reference: vm => vm.ref,
  Status: vm => vm.status,
  'New name': vm => vm.newName,
  Folder: vm => vm.folder,
  Power: vm => (vm.isTemplate ? 'template' : vm.power),
  'Guest OS': vm => vm.guestName,
  CPUs: vm => vm.cpus,
  'Memory MiB': vm => vm.memoryMiB,
  'Provisioned MiB': vm => vm.sizeBytes / 2 ** 20,
  'Used MiB': vm => vm.usedBytes / 2 ** 20,
  'Copy minutes': (vm, mibPerSecond) => vm.usedBytes / 2 ** 20 / mibPerSecond / 60,
  Blockers: vm => messages(vm, true),
  Warnings: vm => messages(vm, false),
  Changes: vm => vm.changed.join('\n'),
  'To do': vm => vm.actions.join('\n'),
}

/** Excel reads a file as UTF-8 only with a byte order mark. */
export function assessmentCsv(vms: readonly AssessedVm[], mibPerSecond: number): string {
  const rows = [Object.keys(COLUMNS), ...vms.map(vm => Object.values(COLUMNS).map(cell => cell(vm, mibPerSecond)))]
  const lines = rows.map(row => row.map(cell => (typeof cell === 'number' ? Math.ceil(cell) : asText(cell))).join())
  return `\uFEFF${lines.join('\r\n')}\r\n`
}
