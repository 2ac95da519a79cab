import { hasLostMains } from '../../host/ups/ups.rules.ts'
import type { HostUps, UpsDevice } from '../../host/ups/ups.schema.ts'
import { failedCheck, type Problem } from './problems.rules.ts'

/** A NUT server restarts within this time. */
const PROBLEM_SECONDS = 60

export function upsProblems(host: { id: string; name: string }, { config, state }: HostUps): Problem[] {
  const about = (subject: string) => ({
    ...failedCheck(host, `UPS ${subject}`, ''),
    page: `/hosts/${host.id}`,
    raiseAfter: 0,
  })
  const onBattery = ({ address, status }: UpsDevice): Problem => ({
    ...about(`${address} battery`),
    title: `The UPS of ${host.name} ${status === 'forced-shutdown' ? 'is shutting down' : 'is on battery'}`,
    message: `Restore mains power to ${address}. Unless another UPS supplies the host, its VMs shut down after ${config.batteryMinutes} min on battery, or below a charge of ${config.batteryPercent} %.`,
  })
  const faulty = ({ address, status, problem }: UpsDevice): Problem => ({
    ...about(address),
    severity: 'warning',
    title: `The UPS of ${host.name} ${status === 'not-responding' ? 'is not responding' : 'needs attention'}`,
    message: `${address}: ${problem} The host may not shut down in time if the power fails.`,
    raiseAfter: PROBLEM_SECONDS,
  })
  const outage: Problem = {
    ...about('outage'),
    title: `The VMs of ${host.name} are shut down for a power outage`,
    message: `They start again when mains power is back, and the battery is charged to ${config.batteryPercent} %.`,
  }
  return [
    ...state.devices.filter(hasLostMains).map(onBattery),
    ...state.devices.filter(({ problem }) => problem !== null).map(faulty),
    ...(state.phase === 'normal' ? [] : [outage]),
  ]
}
