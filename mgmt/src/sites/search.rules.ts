export const MAX_FOUND_VMS = 50

interface Searched {
  id: string
  name: string
  state: { power: string; hostName: string; addresses: string[] }
}

/** By a part of the name or of an address. The UI searches its own site with it. */
export function findVms(vms: readonly Searched[], search: string) {
  const wanted = search.trim().toLowerCase()
  const matches = (text: string) => text.toLowerCase().includes(wanted)
  const found = vms
    .filter(({ name, state }) => matches(name) || state.addresses.some(matches))
    .sort((a, b) => a.name.localeCompare(b.name))
  const items = found.slice(0, MAX_FOUND_VMS).map(({ id, name, state: { power, hostName, addresses } }) => ({
    id,
    name,
    power,
    hostName,
    address: addresses.find(matches) ?? addresses[0] ?? null,
  }))
  return { items, total: found.length }
}
