import type { Directory } from '../auth/directory.port.ts'
import { userBehind } from '../auth/user.rules.ts'
import type { Principal } from '../core/api/http.ts'
import { asOwnGroup, type Consumer, type ConsumerNamed, SYSTEM } from '../core/shares/share.rules.ts'
import type { Rights } from './grants/rights.rules.ts'
import { SCOPED } from './grants/roles.rules.ts'
import type { Inventory } from './inventory.ts'
import type { Policy } from './policy.ts'

export type Consumers = ReturnType<typeof createConsumers>

/** Each request needs them. Rights never change: a changed grant makes new ones. */
const scopeIds = new WeakMap<Rights, readonly string[]>()
function scopeIdsOf(rights: Rights): readonly string[] {
  const ids = scopeIds.get(rights) ?? [...new Set([...SCOPED].flatMap(permission => [...rights.scopesOf(permission)]))]
  scopeIds.set(rights, ids)
  return ids
}

/** Finds the user and the projects that a caller's use of shared limits counts against. */
export function createConsumers(policy: Policy, inventory: Inventory, directory: Directory) {
  const consumerWith = (user: string, rights: Rights): Consumer => {
    const projectIds = new Set(scopeIdsOf(rights).map(id => inventory.find(id)?.projectId ?? id))
    return { user, projectIds: [...projectIds], isAdministrator: rights.allows('settings:write', []) }
  }
  const of = (principal: Pick<Principal, 'id' | 'role' | 'via'>): Consumer => {
    const token = principal.via === 'token' ? directory.token(principal.id) : undefined
    return consumerWith((token?.personal && token.owner) || principal.id, policy.rightsOf(principal))
  }
  const named: ConsumerNamed = name => {
    const user = userBehind(name)
    if (directory.roleOfUser(user) !== undefined) return consumerWith(user, policy.ofUser(user))
    if (name === SYSTEM.user) return SYSTEM
    const id = directory.tokenIds().find(each => `token:${directory.token(each)?.name}` === name)
    const role = id && directory.roleOfToken(id)
    return id && role ? of({ id, role, via: 'token' }) : asOwnGroup(user)
  }
  return { of, named }
}
