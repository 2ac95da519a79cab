import { z } from 'zod'
import { ROLES } from '../../core/api/permissions.ts'

const MAX_REQUEST_ID = 64

/** Information about a forwarded request: its user, and the address of the client. */
export const Caller = z.object({
  id: z.string(),
  name: z.string(),
  role: z.enum(ROLES),
  via: z.enum(['session', 'token']),
  address: z.string(),
  requestId: z.string().max(MAX_REQUEST_ID),
  because: z.string().optional(),
})
export type Caller = z.infer<typeof Caller>

/** Headers are ASCII, and names need not be. */
export const encodeCaller = (caller: Caller): string => Buffer.from(JSON.stringify(caller)).toString('base64url')

/** Undefined when it was not written by a member. */
export function decodeCaller(header: unknown): Caller | undefined {
  if (typeof header !== 'string') return undefined
  try {
    return Caller.safeParse(JSON.parse(Buffer.from(header, 'base64url').toString())).data
  } catch {
    return undefined
  }
}
