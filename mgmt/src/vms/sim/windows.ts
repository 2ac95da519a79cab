import { reportLine } from '../customisation/windows/scripts.rules.ts'
import { SUCCESSORS } from '../libvirt/certificates.ts'
import type { VmDriver, VmSpec } from '../vm.driver.ts'

/**
 * Simulated Windows guests. A VM with "2011" in its name lacks the newer certificates. Setup ends as soon as a VM runs,
 * except with "stuck" in its name; with "no-dc", it cannot join its domain.
 */
export function simWindows(
  vmOf: (id: string) => { spec: VmSpec; startedAt: number | null } | undefined,
): Pick<VmDriver, 'secureBoot' | 'windowsSetup'> {
  const updated = new Set<string>()
  const isNamed = (id: string, part: string) => vmOf(id)?.spec.name.includes(part)
  return {
    secureBoot: {
      missingCertificates: async id =>
        isNamed(id, '2011') && !updated.has(id) ? SUCCESSORS.map(({ name }) => name) : [],
      addCertificates: async id => void updated.add(id),
      createVariables: async () => {},
    },
    windowsSetup: {
      isBlank: async () => true,
      pressBootKey: async () => false,
      serialOutput: async id =>
        vmOf(id)?.startedAt && !isNamed(id, 'stuck') ? reportLine('0', isNamed(id, 'no-dc') ? '1' : '0') : '',
      removeCd: async () => {},
    },
  }
}
