/** Of each host; a false announcement cannot make this one contact many addresses. */
const MAX_ANNOUNCED = 4

export interface Hint {
  readonly id: string
  readonly address: string
}

/**
 * Where members that have moved may be now, according to multicast DNS and administrators. A hint proves nothing: the
 * gossip key and the certificates show who is there.
 */
export function createHints() {
  const entered = new Map<string, Hint>()
  let announced: readonly Hint[] = []
  return {
    enter: (hint: Hint) => void entered.set(hint.id, hint),
    forget: (hostId: string) => void entered.delete(hostId),
    setAnnounced(hints: readonly Hint[]) {
      announced = hints
    },
    /** These members with their hints in place of their addresses, which are tried anyway. */
    apply: <M extends { id: string; addresses: string[] }>(members: readonly M[]): M[] =>
      members.map(member => {
        const hints = [
          entered.get(member.id),
          ...announced.filter(({ id }) => id === member.id).slice(0, MAX_ANNOUNCED),
        ]
        const addresses = new Set(hints.flatMap(hint => hint?.address ?? []))
        return { ...member, addresses: [...addresses].filter(address => !member.addresses.includes(address)) }
      }),
  }
}
