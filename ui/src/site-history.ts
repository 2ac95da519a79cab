import { createBrowserHistory } from '@tanstack/react-router'
import { browserHref, hrefElsewhere, visitedSite } from './util/visited-site.ts'

function withoutSite() {
  const { search, hash } = window.location
  const pathname = window.location.pathname.replace(/^\/at\/[^/]+\/*/, '/')
  return { href: pathname + search + hash, pathname, search, hash, state: window.history.state ?? { __TSR_index: 0 } }
}

/** Hides `/at/{site}` from the router, so that no page has to know about it. */
export const siteHistory = createBrowserHistory(
  visitedSite === undefined ? {} : { parseLocation: withoutSite, createHref: browserHref },
)

/** Loads a page that belongs to another site than the current one. The router waits until that has replaced it. */
export function leaveIfElsewhere(href: string): Promise<never> | undefined {
  const target = hrefElsewhere(visitedSite, href)
  if (target === undefined) return undefined
  siteHistory.flush()
  // Assigning the address would not load anything if it is the current one, and has a fragment.
  History.prototype.replaceState.call(window.history, null, '', target)
  window.location.reload()
  return new Promise(() => {})
}
