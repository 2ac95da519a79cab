import type { Directory } from '../../auth/directory.port.ts'
import type { Customers } from '../../core/api/access.ts'
import { may, PERMISSIONS } from '../../core/api/permissions.ts'
import type { Rights } from '../grants/rights.rules.ts'
import type { Policy } from '../policy.ts'

const OF_STAFF = PERMISSIONS.filter(permission => !may('none', permission))

const isOfCustomer = (rights: Rights) => !OF_STAFF.some(permission => rights.allows(permission, []))

/** Customers have no permission in the whole installation, neither by their role nor by a grant. */
export const customersIn = (policy: Policy, directory: Pick<Directory, 'roleOfUser'>): Customers => ({
  includes: principal => isOfCustomer(policy.rightsOf(principal)),
  includesUser: name => directory.roleOfUser(name) !== undefined && isOfCustomer(policy.ofUser(name)),
})
