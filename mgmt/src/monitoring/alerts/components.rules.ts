import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { BmcSensor, ComponentHealth, MemoryErrors } from '../../host/hardware/component-health.schema.ts'
import { judgeMemory, SENSOR_KINDS } from '../../host/hardware/inventory.rules.ts'
import { diskProblems, type Problem } from './problems.rules.ts'

type Finding = Omit<Problem, 'kind' | 'resource' | 'page'>

const ADVICE: Record<BmcSensor['kind'], string> = {
  power: 'Check the power cables and their feeds, and replace a failed power supply.',
  fan: 'Check the fans, and replace one that has failed.',
  temperature: 'Check the fans, the airflow and the room temperature.',
  voltage: 'Check the power supplies and the battery of the mainboard.',
  memory: 'The event log of the BMC names the module to replace.',
  disk: 'Check the array in the BMC, and replace the failed disk.',
  other: 'See the event log of the BMC.',
}
/** A BMC is away for some minutes while it restarts or updates its firmware. */
const UNREADABLE_SECONDS = 15 * 60

function sensorFindings(host: string, { name, kind, status, reading }: BmcSensor): Finding[] {
  if (status === 'ok') return []
  const title = `${SENSOR_KINDS[kind]} problem on ${host}: ${name}`
  return [
    { subject: `sensor ${name}`, severity: status, title, message: `The BMC reports: ${reading}. ${ADVICE[kind]}` },
  ]
}

function memoryFindings(host: string, errors: MemoryErrors): Finding[] {
  const { tone, label } = judgeMemory(errors)
  if (tone === 'ok') return []
  const advice =
    tone === 'bad' ? 'Migrate the VMs to other hosts, and replace the module.' : 'Plan to replace the module.'
  return [
    {
      subject: `memory ${errors.label}`,
      severity: tone === 'bad' ? 'critical' : 'warning',
      title: `Memory errors on ${host}: ${errors.label}`,
      message: `${label} since the host has booted. ${advice}`,
    },
  ]
}

/** Failing power supplies, fans, memory modules, and disks behind RAID controllers. */
export function componentProblems({ id, name }: Pick<ResourceRef, 'id' | 'name'>, health: ComponentHealth): Problem[] {
  const findings: Finding[] = [
    ...health.bmcSensors.flatMap(sensor => sensorFindings(name, sensor)),
    ...health.memoryErrors.flatMap(errors => memoryFindings(name, errors)),
    ...health.unreadable.map(({ source, reason }) => ({
      subject: source,
      severity: 'warning' as const,
      title: `The ${source} of ${name} cannot be read`,
      message: `New faults there raise no alert. ${reason}`,
      raiseAfter: UNREADABLE_SECONDS,
    })),
  ]
  const common = { kind: 'service', resource: { kind: 'hosts', id, name }, page: `/hosts/${id}?tab=hardware` } as const
  return [
    ...findings.map(finding => ({ ...common, raiseAfter: 0, ...finding, subject: `${id} ${finding.subject}` })),
    ...diskProblems({ id, name }, health.raidDisks),
  ]
}
