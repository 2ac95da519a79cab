import { withDeadline } from '../../mgmt/src/core/lib/deadline.ts'
import type { Machine } from './machine.ts'

const SHELL_MS = 60_000

/** The emulated hosts that are known to have a debug shell. */
export const watchedMachines = new Set<Machine>()
const reported = new Set<string>()

/** What AppArmor has denied on a host, in all boots that its journal has. */
export async function denialsOn(machine: Machine): Promise<string[]> {
  const search = `journalctl -q -o short-iso-precise _TRANSPORT=audit _TRANSPORT=kernel -g 'apparmor="DENIED"'`
  const { output } = await withDeadline(machine.sh(search, SHELL_MS), SHELL_MS, 'its shell is busy')
  return output.split('\n').filter(line => line.includes('DENIED'))
}

/** The tests of confinement enter a guest's profile with a shell. */
export const isProvoked = (denial: string): boolean => denial.includes('comm="sh"')

/** The denials that no earlier call has returned. A host that is down is left out until a test uses its shell again. */
export async function newDenials(): Promise<string[]> {
  const read = (machine: Machine) =>
    denialsOn(machine).catch(() => {
      watchedMachines.delete(machine)
      return []
    })
  const all = (await Promise.all([...watchedMachines].map(read))).flat()
  const found = all.filter(denial => !isProvoked(denial) && !reported.has(denial))
  for (const denial of found) reported.add(denial)
  return found
}
