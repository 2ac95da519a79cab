/** The volumes of VMs that are migrating to this host. They still belong to another one, but need their devices here. */
export function createAdmissions() {
  const admissions = new Set<{ volumeId: string }>()
  return {
    incoming: (): string[] => [...admissions].map(({ volumeId }) => volumeId),
    admit(volumeId: string, signal: AbortSignal): void {
      signal.throwIfAborted()
      const admission = { volumeId }
      admissions.add(admission)
      signal.addEventListener('abort', () => admissions.delete(admission), { once: true })
    },
  }
}
