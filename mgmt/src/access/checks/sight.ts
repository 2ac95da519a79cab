import { type Caller, callerWith, readPermissionOf } from '../caller.ts'
import type { Rights } from '../grants/rights.rules.ts'
import type { CheckContext } from './context.ts'
import { type Sight, wordsIn } from './redaction.rules.ts'

/** Tasks that the service starts have this requestor. */
const SERVICE = 'system'
const TOKEN = 'token:'

/** Whether a user or a token works for the whole installation, or in one of the caller's projects. */
function isColleague({ inventory, policy }: CheckContext, caller: Caller, rights: Rights): boolean {
  const other = callerWith(rights, inventory, policy)
  return (
    other.has('tasks:read') || !other.projectsWith('projects:read').isDisjointFrom(caller.projectsWith('projects:read'))
  )
}

/** What a caller may know. `sent` returns what the caller wrote: hiding a name in that would tell that it exists. */
export function sightOf(context: CheckContext, caller: Caller, sent = () => ''): Sight {
  const { inventory, policy, held, directory } = context
  let hosts: string[] | undefined
  let own: { text: string; words: Set<string> } | undefined
  let users: Set<string> | undefined
  const requestors = new Map<string, boolean>()

  const wasSent = (name: string) => {
    const text = own?.text ?? sent()
    own ??= { text, words: new Set(wordsIn(text)) }
    return own.words.has(name) || text.includes(`"${name}"`)
  }
  const rightsOf = (requestor: string): Rights[] => {
    if (!requestor.startsWith(TOKEN)) return [policy.ofUser(requestor)]
    const ids = directory.tokenIds().filter(id => directory.token(id)?.name === requestor.slice(TOKEN.length))
    return ids.map(id => policy.rightsOf({ id, role: 'none', via: 'token' }))
  }
  const seesRequestor = (name: string) => {
    const sees =
      requestors.get(name) ??
      (name === SERVICE || caller.has('tasks:read') || rightsOf(name).some(each => isColleague(context, caller, each)))
    requestors.set(name, sees)
    return sees
  }

  const isOwnName = (name: string) =>
    inventory.named(name).some(item => caller.has(readPermissionOf(item.kind)) || caller.sees(item))

  return {
    isOwnName,
    seesRef: caller.seesRef,
    seesRequestor,
    hiddenHosts() {
      if (caller.has('hosts:read')) return undefined
      hosts ??= held.hostNames().filter(name => !sent().includes(`"${name}"`))
      return hosts
    },
    isHiddenName(name) {
      users ??= new Set(directory.userNames())
      if ((inventory.named(name).length === 0 && !users.has(name)) || isOwnName(name)) return false
      return !(users.has(name) && seesRequestor(name)) && !wasSent(name)
    },
  }
}
