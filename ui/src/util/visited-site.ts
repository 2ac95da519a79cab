import { paths } from './paths.ts'

/** Below `/at/{site}`, all pages show another site. Switching loads the page again, so no data of one shows at another. */

export const siteIn = (pathname: string): string | undefined => /^\/at\/([a-z\d][\w.-]*)(?:\/|$)/i.exec(pathname)?.[1]

/** The name or the id in the URL; undefined at home. */
export const visitedSite = siteIn(globalThis.location?.pathname ?? '')

/** The other site supplies some links, so neither ".." nor another host leads out of it. */
export function atSite(site: string | undefined, href: string): string {
  if (site === undefined) return href
  const { pathname, search, hash } = new URL(`https://host/${href.replace(/^\//, '')}`)
  return `/at/${site}${pathname}${search}${hash}`
}

/** The address that the browser needs for one of `paths`. */
export const browserHref = (href: string): string => atSite(visitedSite, href)

/** The address to load if a page belongs to another site than `current`. The login and the account are those of home. */
export function hrefElsewhere(current: string | undefined, href: string): string | undefined {
  const { pathname, searchParams } = new URL(href, 'https://host')
  if (current === undefined) return siteIn(pathname) === undefined ? undefined : href
  if (pathname === paths.login()) return paths.login(atSite(current, searchParams.get('next') ?? '/'))
  return [paths.account(), paths.sites(), paths.setup()].includes(pathname) ? href : undefined
}
