/** The text that is shown with a recovery key, only on the user's terminal. Pure. */

export const recoveryKeyText = (key: string): string =>
  `
RECOVERY KEY, shown once:

    ${key}

It unlocks state and local when the TPM or the passphrase does not. Write it
down and keep it away from this machine. If you lose it, create a new one in the
web UI while the host still boots.
`

/** The block that the user types to confirm that the key was written down. */
export const lastGroup = (key: string): string => key.slice(key.lastIndexOf('-') + 1)
