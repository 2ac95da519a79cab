/** Minimum length that the service accepts; length matters more than complexity. */
export const MIN_LENGTH = 12
export const MAX_LENGTH = 256

export type Strength = { score: 0 | 1 | 2 | 3; label: string }

const LABELS = ['Too short', 'Weak', 'Good', 'Strong'] as const

/** Common strings that make a password easy to guess. */
const COMMON = ['password', 'limiquantix', 'qwerty', 'letmein', 'welcome', 'admin', '12345', 'abcdef']

/**
 * Rough estimate of the strength: length, variety, and what remains without common strings. Only the length is
 * enforced.
 */
export function strengthOf(password: string): Strength {
  const rate = (score: Strength['score']): Strength => ({ score, label: LABELS[score] })
  if (password.length < MIN_LENGTH) return rate(0)
  const rest = COMMON.reduce((text, word) => text.replaceAll(word, ''), password.toLowerCase())
  const distinct = new Set(rest).size
  if (rest.length < 8 || distinct < 6) return rate(1)
  return rate(rest.length >= 16 && distinct >= 9 ? 3 : 2)
}

/** Error of a new password or its confirmation; null when valid. Empty fields only count with `required`. */
export function passwordProblem(
  password: string,
  repeated: string,
  required = false,
): { field: 'password' | 'repeated'; message: string } | null {
  if (required && password === '') return { field: 'password', message: 'Choose a password.' }
  if (password.length > 0 && password.length < MIN_LENGTH)
    return {
      field: 'password',
      message: `Use ${MIN_LENGTH} characters or more; ${MIN_LENGTH - password.length} to go.`,
    }
  if (password.length > MAX_LENGTH) return { field: 'password', message: `Use ${MAX_LENGTH} characters or fewer.` }
  if (required && repeated === '') return { field: 'repeated', message: 'Repeat the password.' }
  if (repeated.length > 0 && repeated !== password) return { field: 'repeated', message: 'The passwords do not match.' }
  return null
}
