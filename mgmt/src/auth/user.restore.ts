import { Id } from '../core/api/common.schema.ts'
import { newId } from '../core/lib/id.ts'
import { blocked, entriesOf, missing, planEach, present } from '../core/restore/report.rules.ts'
import type { Restorer } from '../core/restore/restorer.ts'
import { User, UserName } from './user.schema.ts'
import type { UserService } from './user.service.ts'

const SavedUser = User.extend({ id: Id, name: UserName })

/** Restores local users, without their passwords and second factors. */
export const userRestorer = (users: Pick<UserService, 'list' | 'restore'>): Restorer => ({
  kind: 'users',
  noun: 'user',
  section: 'Users',
  topic: 'users',
  group: 'on-request',
  after: [],
  // A restore selects entries by id, and users have none of their own.
  save: async () => users.list().map(user => ({ ...user, id: newId() })),
  async plan({ report }) {
    const byName = new Map(users.list().map(user => [user.name, user]))
    return planEach({ entries: entriesOf(report, 'users'), schema: SavedUser, existing: [] }, user => {
      const { name, fullName, role, disabled, source } = user
      const found = byName.get(name)
      if (found?.source === source && found.fullName === fullName) return present(user)
      if (found !== undefined) return blocked(user, 'The user of this name has another full name or source.')
      if (source !== 'local') return blocked(user, 'Users of a directory exist after their first login.')
      return missing(user, {
        notes: ['Reset the password afterwards.'],
        create: async () => void (await users.restore({ name, fullName, role, disabled })),
      })
    })
  },
})
