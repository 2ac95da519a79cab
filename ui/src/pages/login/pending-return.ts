/**
 * The query of the redirect from the single sign-on provider, until the user is logged in. The login page is shown
 * again after a logout, and must not send the used code again.
 */
export function pendingReturn(read: () => string | undefined) {
  let isEnded = false
  return {
    query: (): string | undefined => (isEnded ? undefined : read()),
    end(): void {
      isEnded = true
    },
  }
}
