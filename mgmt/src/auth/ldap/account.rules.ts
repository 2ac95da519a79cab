/** The attributes in which directories record that an account cannot be used. */
export const ACCOUNT_STATUS = ['userAccountControl', 'accountExpires', 'nsAccountLock', 'pwdAccountLockedTime'] as const

const ACCOUNT_DISABLE = 0x2
/** Active Directory counts steps of 100 ns from then on. */
const FILETIME_EPOCH = Date.UTC(1601, 0, 1)
/** OpenLDAP's lock by an administrator. Other times are lockouts after wrong passwords, which anyone can cause. */
const LOCKED_FOR_GOOD = '000001010000Z'

/** Whether an administrator of the directory has disabled an account, or it has expired. */
export function isDisabled(
  textOf: (attribute: (typeof ACCOUNT_STATUS)[number]) => string | undefined,
  now: number,
): boolean {
  const expiry = Number(textOf('accountExpires') ?? 0)
  return (
    (Number(textOf('userAccountControl') ?? 0) & ACCOUNT_DISABLE) !== 0 ||
    (expiry > 0 && FILETIME_EPOCH + expiry / 10_000 <= now) ||
    textOf('nsAccountLock')?.toLowerCase() === 'true' ||
    textOf('pwdAccountLockedTime') === LOCKED_FOR_GOOD
  )
}
