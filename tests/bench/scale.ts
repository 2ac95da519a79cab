/**
 * Whether the parts run briefly: at the smallest size at which each still does all its steps. They do so in tests,
 * which only check that a part yields figures, and with `BRIEF=1`. Such figures mean nothing.
 */
export const IS_BRIEF = (process.env.BRIEF ?? (process.env.VITEST ? '1' : '0')) === '1'

export const sized = <T>(full: T, brief: T): T => (IS_BRIEF ? brief : full)
