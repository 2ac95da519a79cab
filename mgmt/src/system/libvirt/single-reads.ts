/**
 * Lets at most one `read` be pending for each key. libvirt cannot cancel a request, so each further one about a hung domain
 * would block another of its workers. Callers that arrive meanwhile share the next read: no result is older than its call.
 */
export function singleReads<T>(read: (key: string) => Promise<T>): (key: string) => Promise<T> {
  const pending = new Map<string, { result: Promise<T>; next?: Promise<T> }>()
  const joinOrBegin = (key: string): Promise<T> => {
    const entry = pending.get(key) ?? { result: read(key).finally(() => pending.delete(key)) }
    pending.set(key, entry)
    return entry.result
  }
  return key => {
    const current = pending.get(key)
    if (current === undefined) return joinOrBegin(key)
    const follow = () => joinOrBegin(key)
    current.next ??= current.result.then(follow, follow)
    return current.next
  }
}
