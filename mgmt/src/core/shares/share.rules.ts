import { ApiError } from '../api/errors.ts'
import { DEFAULT_PROJECT_ID, type InProject, isSameProject, projectIdOf } from '../api/project-id.ts'

/** Who is charged for the use of something limited, and who has to give way when it runs out (ADR 122). */

export interface Consumer {
  /** Personal tokens count as their user. Any other token is a user of its own. */
  readonly user: string
  /** The projects in which the user has grants. */
  readonly projectIds: readonly string[]
  readonly isAdministrator: boolean
}

/** A request is refused because its caller has used up their share of something. */
export class ShareError extends ApiError {
  /** In alerts: "the limit of …". */
  readonly limit: string

  constructor(limit: string, ...error: ConstructorParameters<typeof ApiError>) {
    super(...error)
    this.limit = limit
  }
}

/** The service itself. */
export const SYSTEM: Consumer = { user: 'system', projectIds: [], isAdministrator: true }

/** For work that is charged to a resource instead of a caller. The default project is that of the administrators. */
export function ownerOf(resource: InProject): Consumer {
  const projectId = projectIdOf(resource)
  return projectId === DEFAULT_PROJECT_ID
    ? SYSTEM
    : { user: projectId, projectIds: [projectId], isAdministrator: false }
}

/** Each use counts against one group: a project, the administrators, or a user who is in no project. */
export const ADMINISTRATORS = 'administrators'

export const groupsOf = ({ user, projectIds, isAdministrator }: Consumer): readonly string[] =>
  isAdministrator ? [ADMINISTRATORS] : projectIds.length > 0 ? projectIds : [`user ${user}`]

export interface Account {
  readonly group: string
  readonly user: string
  readonly amount: number
}

const sumOf = (accounts: readonly Account[]) => accounts.reduce((sum, { amount }) => sum + amount, 0)

function largestBy<A extends Account>(accounts: readonly A[], by: 'group' | 'user', exempt = 0): A[] {
  let largest = { amount: -Infinity, accounts: [] as A[] }
  for (const [key, own] of Map.groupBy(accounts, account => account[by])) {
    const amount = sumOf(own) - (key === ADMINISTRATORS ? exempt : 0)
    if (amount > largest.amount) largest = { amount, accounts: own }
  }
  return largest.accounts
}

/** An account of the heaviest user in the heaviest group. What administrators hold within `reserve` does not count. */
export function heaviest<A extends Account>(accounts: readonly A[], reserve: number): A | undefined {
  const used = accounts.filter(({ amount }) => amount > 0)
  return largestBy(largestBy(used, 'group', reserve), 'user')[0]
}

/** Returns the consumer behind the name of a requestor in tasks and audit records. */
export type ConsumerNamed = (name: string) => Consumer

export const asOwnGroup: ConsumerNamed = user => ({ user, projectIds: [], isAdministrator: false })

export interface Count {
  readonly name: string
  readonly count: number
}

export const accountsOf = (counts: readonly Count[], consumerNamed: ConsumerNamed) =>
  counts.map(({ name, count }) => {
    const consumer = consumerNamed(name)
    return { name, group: groupsOf(consumer)[0] ?? '', user: consumer.user, amount: count }
  })

/** How many of their oldest records the requestors lose, so that a history has `keep`. Administrators keep a quarter. */
export function surplusOf(counts: readonly Count[], consumerNamed: ConsumerNamed, keep: number): Map<string, number> {
  const accounts = accountsOf(counts, consumerNamed)
  const surplus = new Map<string, number>()
  const total = sumOf(accounts)
  // Steps of a hundredth bound the number of rounds.
  const step = Math.ceil((total - keep) / 100)
  for (let excess = total - keep; excess > 0;) {
    const account = heaviest(accounts, keep / 4)
    if (account === undefined) break
    const count = Math.min(step, excess, account.amount)
    account.amount -= count
    excess -= count
    surplus.set(account.name, (surplus.get(account.name) ?? 0) + count)
  }
  return surplus
}

/** A group gets more only while it holds less than is free, so that some is left for the next one. */
export const hasShareLeft = (own: number, free: number): boolean => own < free

/**
 * For resources that are stored for each project. The default project can have `max`, and all others together as many.
 * Throws `illegal_state`.
 */
export function requireStoredShare(
  existing: readonly InProject[],
  added: InProject,
  { max, noun, advice }: { max: number; noun: string; advice: string },
): void {
  const own = existing.filter(each => isSameProject(each, added)).length
  const ofProjects = existing.filter(each => projectIdOf(each) !== DEFAULT_PROJECT_ID).length
  if (projectIdOf(added) === DEFAULT_PROJECT_ID ? own < max : hasShareLeft(own, max - ofProjects)) return
  throw new ShareError(
    `${noun}s`,
    'illegal_state',
    `The limit of ${own} ${noun}s has been reached in this project. ${advice}`,
  )
}
