import { z } from 'zod'
import { listOf } from '../core/api/common.schema.ts'
import { Password, Role } from './auth.schema.ts'
import { EXTERNAL_SOURCES, MAX_NAME_LENGTH, NAME_PATTERN, plainName } from './user.rules.ts'

/** Also an e-mail address, which many directories use as the name. */
export const UserName = z
  .string()
  .overwrite(plainName)
  .min(1)
  .max(MAX_NAME_LENGTH)
  .regex(NAME_PATTERN, 'use letters, digits, ".", "-", "_", "@" and "+", starting with a letter or digit')

const FullName = z.string().trim().max(128)
const Disabled = z.boolean().meta({ description: 'A disabled user cannot log in, and has no session' })

export const User = z.strictObject({
  name: z.string(),
  fullName: z.string(),
  role: Role,
  disabled: z.boolean(),
  source: z
    .enum(['local', ...EXTERNAL_SOURCES])
    .meta({ description: 'Where the user is authenticated. An external provider also determines the name and role.' }),
  twoFactor: z.boolean().meta({ description: 'The user has an authenticator app or a passkey' }),
})
export type User = z.infer<typeof User>
export const UserList = listOf(User)

export const UserParams = z.strictObject({ name: z.string().max(64).overwrite(plainName) })

export const UserCreate = z.strictObject({
  name: UserName,
  fullName: FullName.default(''),
  role: Role,
  password: Password,
})
export type UserCreate = z.infer<typeof UserCreate>

export const UserUpdate = z.strictObject({
  fullName: FullName.optional(),
  role: Role.optional(),
  disabled: Disabled.optional(),
})
export type UserUpdate = z.infer<typeof UserUpdate>

export const PasswordReset = z.strictObject({ newPassword: Password })
