/**
 * A URL without slashes at the end of its path. Requests are rewritten before they are routed, so authentication, the audit
 * log and forwarding see one spelling of each route.
 */
export function withoutTrailingSlash(url: string): string {
  const query = url.indexOf('?')
  const pathEnd = query < 0 ? url.length : query
  let end = pathEnd
  while (end > 1 && url[end - 1] === '/') end -= 1
  // "/api" is a page of the user interface.
  return end === pathEnd || url.slice(0, end) === '/api' ? url : url.slice(0, end) + url.slice(pathEnd)
}
