import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { ReachedLimit } from '../../core/shares/refusals.ts'
import { DATABASE_LEVELS } from '../../core/shares/writes.rules.ts'
import type { Problem } from './problems.rules.ts'

/** Something that all users need is running out, or one of them has had their share. Pure. */

type Named = Pick<ResourceRef, 'id' | 'name'>

const MAX_USERS = 3

export function databaseProblems({ id, name }: Named, fullness: number): Problem[] {
  if (fullness < DATABASE_LEVELS.customers) return []
  const isCritical = fullness >= DATABASE_LEVELS.administrators
  return [
    {
      kind: 'service',
      resource: { kind: 'hosts', id, name },
      subject: 'size of the cluster database',
      page: `/hosts/${id}`,
      severity: isCritical ? 'critical' : 'warning',
      // Without the current figure, because each change of an alert is another commit.
      title: `The cluster database is more than ${isCritical ? 'three quarters' : 'half'} full`,
      message: `The changes of ${isCritical ? 'all users' : 'users other than administrators'} are refused, so that high availability keeps working. Deleting still works: delete VMs, snapshots or security groups that are no longer needed.`,
      raiseAfter: 30,
    },
  ]
}

export const limitProblems = ({ id, name }: Named, reached: readonly ReachedLimit[]): Problem[] =>
  reached.map(({ limit, users }) => {
    const names = [...users.slice(0, MAX_USERS), ...(users.length > MAX_USERS ? ['others'] : [])]
    return {
      kind: 'service',
      resource: { kind: 'hosts', id, name },
      subject: `${id} limit of ${limit}`,
      page: `/hosts/${id}`,
      severity: 'warning',
      title: `Requests keep being refused at the limit of ${limit} on ${name}`,
      message: `They come from ${new Intl.ListFormat('en-GB').format(names)}. Other projects have their own share. If a script is running in a loop, stop it or delete its token.`,
      raiseAfter: 0,
    }
  })
