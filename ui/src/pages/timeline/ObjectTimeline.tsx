import { TimelineView } from './TimelineView.tsx'

/** The tab of a VM, a host or another object. */
export function ObjectTimeline({ object, host }: { object?: string; host?: string }) {
  return (
    <div className="pt-4">
      <TimelineView fixed={{ ...(object && { object }), ...(host && { hostId: host }) }} />
    </div>
  )
}
