/**
 * The query with which the provider of single sign-on has sent the browser back, until the user is logged in. The login
 * page is shown again after a logout, and must not send the used code once more.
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
