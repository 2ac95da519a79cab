import { invalidField } from '../../core/api/invalid-field.ts'
import type { Parsers } from '../../core/parsers/parser.ts'
import { guessablePassword } from './password.parser.ts'

const PRODUCT_WORDS = ['limiquantix', 'quantix', 'lqx', 'admin', 'administrator', 'hypervisor', 'cluster']

/** Throws `invalid_request` for `field` when the security settings refuse this new password of a user. */
export type PasswordCheck = (field: string, password: string, username: string) => Promise<void>

interface Parts {
  parsers: Parsers
  isOn(): boolean
  hostName(): string
}

export const createPasswordCheck =
  ({ parsers, isOn, hostName }: Parts): PasswordCheck =>
  async (field, password, username) => {
    if (!isOn()) return
    const names = [username, hostName()].flatMap(name => [name, ...name.split(/[^a-z\d]+/)])
    const words = [...new Set([...names, ...PRODUCT_WORDS])].filter(word => word !== '')
    if (await parsers.run(guessablePassword, { password, words }, { caller: username }))
      throw invalidField(
        field,
        'This password is too easy to guess. Avoid common passwords, patterns, and the names of the user, the host and the product. A few unrelated words work well.',
      )
  }
