import type { Values } from '../../resources/model.ts'

const DAY_MS = 86_400_000

const chap = ({ user, mutualUser }: Values): Values =>
  typeof user === 'string'
    ? { chap: { user, mutual: typeof mutualUser === 'string' ? { user: mutualUser } : null } }
    : {}

function lifetime({ createdAt, expiresAt }: Values): Values {
  if (typeof expiresAt !== 'string') return {}
  return { expiresInDays: Math.round((Date.parse(expiresAt) - Date.parse(String(createdAt))) / DAY_MS) }
}

/** By resource: the arguments of its creation that an import concludes from other fields of the response. */
export const INFERRED: Record<string, (item: Values) => Values> = {
  iscsi_target: chap,
  host_iscsi_target: chap,
  token: lifetime,
}
