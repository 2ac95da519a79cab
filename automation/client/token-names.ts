import { randomBytes } from 'node:crypto'

/** Names of tokens are unique and have at most 63 characters, and an earlier token of the same purpose may still exist. */
export const uniqueTokenName = (prefix: string): string => `${prefix.slice(0, 56)}-${randomBytes(3).toString('hex')}`
