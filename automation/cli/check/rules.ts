import type { Alert, BackupCoverage, Cluster, Host, Pool, Vm } from '../../../mgmt/api-types.ts'
import type { Problem, Report } from './report.ts'

const warning = (text: string): Problem => ({ status: 'WARNING', text })
const critical = (text: string): Problem => ({ status: 'CRITICAL', text })
const BY_SEVERITY = { warning, critical }
const percent = (part: number, whole: number) => Math.round((1000 * part) / Math.max(1, whole)) / 10

export function checkAlerts(alerts: Alert[]): Report {
  return {
    summary: 'No warnings or critical alerts',
    problems: alerts.flatMap(({ severity, resource: { name }, title }) =>
      severity === 'info' ? [] : BY_SEVERITY[severity](title.includes(name) ? title : `${name}: ${title}`),
    ),
    metrics: ['critical', 'warning'].map(label => ({
      label,
      value: alerts.filter(({ severity }) => severity === label).length,
    })),
  }
}

export function checkHosts(hosts: Host[], { readOnlyReason }: Pick<Cluster, 'readOnlyReason'>): Report {
  const online = hosts.filter(({ state }) => state.status === 'online')
  const problems = hosts.flatMap(({ name, state }) => {
    if (state.maintenance !== 'off') return warning(`${name} is in maintenance mode`)
    if (state.status === 'shutting-down') return warning(`${name} is shutting down`)
    return state.status === 'online' ? [] : critical(`${name} is not responding`)
  })
  return {
    summary: `${online.length} of ${hosts.length} hosts online`,
    problems: readOnlyReason ? [critical(readOnlyReason), ...problems] : problems,
    metrics: online.flatMap(({ name, state: { usage, memoryBytes } }) => [
      { label: `${name}_cpu`, value: percent(usage.cpuPercent, 100), unit: '%' },
      { label: `${name}_memory`, value: percent(usage.memoryUsedBytes, memoryBytes), unit: '%' },
    ]),
  }
}

/** Without limits, the host's own thresholds apply. */
export function checkPools(pools: Pool[], limits: { warning?: number; critical?: number }): Report {
  const usedOf = ({ state }: Pool) => percent(state.usedBytes, state.capacityBytes)
  const online = pools.filter(({ state }) => state.status === 'online')
  const problems = pools.flatMap(pool => {
    const { name, state } = pool
    if (state.status !== 'online') return critical(`${name} is offline. ${state.problem ?? ''}`.trim())
    const severity = (['critical', 'warning'] as const).find(each => {
      const limit = limits[each]
      return limit === undefined ? [each, 'critical'].includes(state.alert) : usedOf(pool) >= limit
    })
    if (severity) return BY_SEVERITY[severity](`${name} is ${usedOf(pool)}% full`)
    const problem = state.hosts?.find(each => each.status === 'offline')?.problem
    return problem ? warning(`${name} is offline on a host. ${problem}`) : []
  })
  return {
    summary: `${online.length} of ${pools.length} pools online, at most ${Math.max(0, ...online.map(usedOf))}% full`,
    problems,
    metrics: online.map(pool => ({ label: pool.name, value: usedOf(pool), unit: '%' })),
  }
}

/** A VM that the user has named needs a backup job. Of all VMs, only those with a job count. */
export function checkBackups(vms: BackupCoverage[], areNamed: boolean): Report {
  const expected = vms.filter(({ status }) => areNamed || status !== 'no-job')
  const count = (wanted: string) => vms.filter(({ status }) => status === wanted).length
  const problems = expected.flatMap(({ name, status, problem }) => {
    if (status === 'failed') return critical(`The backup of ${name} failed. ${problem ?? ''}`.trim())
    if (status === 'overdue') return warning(`The backup of ${name} is overdue`)
    return status === 'no-job' ? critical(`${name} is in no backup job`) : []
  })
  return {
    summary: `${count('current')} of ${expected.length} VMs in backup jobs have a current backup`,
    problems: expected.length > 0 ? problems : [warning('No VM is in a backup job')],
    metrics: ['current', 'overdue', 'failed', 'no-job'].map(label => ({ label, value: count(label) })),
  }
}

/** A VM that the user has named must run. Of all VMs, any may be off or paused. */
export function checkVms(vms: Vm[], areNamed: boolean): Report {
  const running = vms.filter(({ state }) => state.power === 'running').length
  const problems = vms.flatMap(({ name, state: { power, problem } }) => {
    const isDown = areNamed ? power !== 'running' : power === 'crashed' || power === 'unknown'
    if (isDown) return critical(`${name}: ${power}. ${problem ?? ''}`.trim())
    return problem ? warning(`${name}: ${problem}`) : []
  })
  return {
    summary: `${running} of ${vms.length} VMs running`,
    problems,
    metrics: [{ label: 'running', value: running }],
  }
}
