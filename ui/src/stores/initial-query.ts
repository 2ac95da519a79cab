const KEY = 'limiquantix.next'

/** The query with which this page was opened. Read before the router starts, which may encode it differently. */
const arrivedWith = window.location.search

/** The host redirects with this query when it has received the response of a SAML provider. */
export const FROM_SAML = '?from=saml'

/** The query of the redirect from the single sign-on provider; undefined when the page was not opened that way. */
export function returnedQuery(): string | undefined {
  const query = new URLSearchParams(arrivedWith)
  const isReturn = arrivedWith === FROM_SAML || (query.has('state') && (query.has('code') || query.has('error')))
  return isReturn && window.location.pathname === '/login' ? arrivedWith : undefined
}

/** Remembers the page to return to while the browser is at the provider. */
export const rememberNext = (next: string): void => sessionStorage.setItem(KEY, next)
export const rememberedNext = (): string => sessionStorage.getItem(KEY) ?? '/'
