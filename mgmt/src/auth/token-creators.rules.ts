import { ADMINISTRATOR } from './user.rules.ts'

/** A successful request in the audit log. Records of 0.1.0 do not have the name of what was created. */
export interface Deed {
  at: string
  who: string
  name: string | undefined
}

/** A request is recorded when its response is sent, a moment after the token was stored. */
const RECORDED_WITHIN_MS = 60_000

function userBehind({ who, at }: Deed, creations: readonly Deed[]): string | undefined {
  if (!who.startsWith('token:')) return who
  const name = who.slice('token:'.length)
  const parent = creations.findLast(each => each.name === name && each.at < at)
  return parent && userBehind(parent, creations)
}

/** The user who created a token, also by way of other tokens; undefined when the log does not tell. Oldest `creations` first. */
export function creatorOf(token: { name: string; createdAt: string }, creations: readonly Deed[]): string | undefined {
  const soonAfter = creations.filter(
    ({ at }) => at >= token.createdAt && Date.parse(at) - Date.parse(token.createdAt) <= RECORDED_WITHIN_MS,
  )
  const creation = soonAfter.find(({ name }) => name === token.name) ?? soonAfter.find(({ name }) => name === undefined)
  return creation && userBehind(creation, creations)
}

/** A later user of the same name is another person. */
export const hasLeft = (user: string, since: string, users: readonly string[], deletions: readonly Deed[]): boolean =>
  user !== ADMINISTRATOR && (!users.includes(user) || deletions.some(({ name, at }) => name === user && at > since))
