import type { Problem } from '../../monitoring/alerts/problems.rules.ts'
import { listed } from '../../vms/import/source.rules.ts'
import type { Wave } from './wave.kind.ts'
import { waveRef } from './wave.rules.ts'
import type { WaveVm } from './wave.schema.ts'

const RETRY_SECONDS = 60
/** A vCenter restarts within this time. */
const UNWATCHED_SECONDS = 900

interface Watched extends Pick<WaveVm, 'name' | 'status' | 'action'> {
  id: string
  retrying: string | undefined
  isSourceOn: boolean
  whyUnwatched: string | undefined
}

export function waveProblems(wave: Wave, vms: readonly Watched[]): Problem[] {
  const about = (subject: string) =>
    ({
      kind: 'service',
      severity: 'critical',
      subject: `${wave.id} ${subject}`,
      resource: waveRef(wave),
      page: `/vmware/waves/${wave.id}`,
      raiseAfter: 0,
    }) as const
  const namesOf = (some: readonly Watched[]) => listed(some.map(({ name }) => name))
  const isUnderWay = ({ status }: Watched) => status === 'cutting-over' || status === 'streaming'
  const retried = vms.filter(vm => vm.retrying)
  const unfinished = vms.filter(vm => vm.action === null && isUnderWay(vm))
  const unwatched = vms.find(vm => vm.whyUnwatched)

  const problems = vms
    .filter(vm => vm.isSourceOn && vm.status === 'cut-over')
    .map(
      (vm): Problem => ({
        ...about(vm.id),
        title: `${vm.name} is running in VMware after its cutover`,
        message:
          'It has old data there, and the same addresses as the VM here. Power it off in VMware, or use Return to VMware.',
      }),
    )
  if (retried.length > 0)
    problems.push({
      ...about('retries'),
      severity: retried.some(vm => isUnderWay(vm) || vm.action === 'return') ? 'critical' : 'warning',
      title: `The wave ${wave.name} is not making progress`,
      message: `It keeps retrying for ${namesOf(retried)}. ${retried[0]?.retrying}`,
      raiseAfter: RETRY_SECONDS,
    })
  if (unfinished.length > 0)
    problems.push({
      ...about('unfinished'),
      title: `The wave ${wave.name} has an unfinished cutover`,
      message: `${namesOf(unfinished)} may be down. Cut over again, or return to VMware.`,
    })
  if (unwatched)
    problems.push({
      ...about('unwatched'),
      severity: 'warning',
      title: `The wave ${wave.name} cannot check that its VMs stay off in VMware`,
      message: `${unwatched.whyUnwatched} If you no longer need the way back, delete the wave.`,
      raiseAfter: UNWATCHED_SECONDS,
    })
  return problems
}
