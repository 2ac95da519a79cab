import type { IsolationFindings } from '../../network/isolation/findings.rules.ts'
import { failedCheck, type Problem } from './problems.rules.ts'

/** What a host refuses its guests, and projects that it does not restrict yet. Pure. */

type Named = { id: string; name: string }

const warning = { kind: 'service', severity: 'warning', raiseAfter: 0 } as const
const count = (value: number) => value.toLocaleString('en-GB')

export function isolationProblems(host: Named, findings: IsolationFindings | undefined): Problem[] {
  if (findings === undefined) return []
  const { vms, blocked, table, limited } = findings
  const ofVm = (id: string, what: string, title: (name: string) => string, message: string): Problem => {
    const name = vms.get(id)?.name ?? id
    const resource = { kind: 'vms', id, name } as const
    return { ...warning, subject: `${id} ${what}`, resource, page: `/vms/${id}`, title: title(name), message }
  }
  const ofAddresses = [...Map.groupBy(blocked, ({ vmId }) => vmId)].flatMap(([id, own]) =>
    own
      .slice(0, 1)
      .map(({ address, reason }) =>
        ofVm(id, 'addresses', name => `Traffic of ${name} is blocked`, `${address} is blocked. ${reason}`),
      ),
  )
  const limit = `It can have ${count(table.share)} on ${host.name}, and new ones are dropped until others have ended.`
  const tooMany = (name: string) => `${name} has too many connections`
  const ofLimits = [
    ...limited.vmIds.map(id => ofVm(id, 'connections', tooMany, limit)),
    ...limited.routers.map(({ id, name }): Problem => {
      const [resource, page] = [{ kind: 'routers', id, name } as const, `/routers/${id}`]
      return { ...warning, subject: `${id} connections`, resource, page, title: tooMany(name), message: limit }
    }),
  ]
  if (table.pressure === 'normal') return [...ofAddresses, ...ofLimits]
  const who = table.pressure === 'full' ? 'Guests' : 'Guests with many connections'
  const ofTable: Problem = {
    ...failedCheck(host, 'connections', ''),
    title: `The connection table of ${host.name} is nearly full`,
    message: `It has room for ${count(table.max)}. ${who} cannot open new ones. Migrate or stop the busiest VMs.`,
    raiseAfter: 0,
  }
  return [...ofAddresses, ...ofLimits, ofTable]
}

export const reachProblem = ({ id, name }: Named): Problem => ({
  ...warning,
  subject: `${id} reach`,
  resource: { kind: 'projects', id, name },
  page: `/projects/${id}`,
  title: `The project ${name} reaches all private networks`,
  message:
    'It is from an earlier version, in which VMs behind NAT reached every subnet of the site. Edit it, and enter the reachable subnets that it needs, or "none".',
})
