import { useQuery } from '@tanstack/react-query'
import type { ImportWave, WaveVm } from '../../../../../mgmt/api-types.ts'
import { vmwareQueries } from '../vmware-queries.ts'
import { diskBusOf } from './ChooseDiskBus.tsx'

/** The assessment does not know the bus that a wave has chosen. */
const OF_DISK_BUS = ['no-driver', 'disk-buses']

/** After an attempt, the service reports the problem of a VM itself. */
const isUntried = ({ status, action, problem }: WaveVm) => status === 'planned' && action === null && problem === null

/** What the assessment of the source says against importing a VM of a wave. */
export function useBlockers(wave: ImportWave): (vm: WaveVm) => string[] {
  const query = vmwareQueries.vms(wave.config.vmwareSourceId)
  const assessed = useQuery({ ...query, enabled: wave.state.vms.some(isUntried) }).data
  return vm => {
    const findings = (isUntried(vm) && assessed?.find(({ ref }) => ref === vm.ref)?.findings) || []
    return findings
      .filter(({ isBlocker, code }) => isBlocker && !(OF_DISK_BUS.includes(code) && diskBusOf(wave, vm)))
      .map(({ message }) => message)
  }
}
