import { WifiOff } from 'lucide-react'
import { useEffect, useState } from 'react'
import { connectionStore } from '../api/events.ts'
import { useStore } from '../stores/create-store.ts'

/** Short interruptions are not shown. */
const GRACE_MS = 4000

/** Warns that displayed data may be outdated. */
export function ConnectionBanner() {
  const lost = useStore(connectionStore) === 'lost'
  const [shown, setShown] = useState(false)
  useEffect(() => {
    if (!lost) return setShown(false)
    const timer = setTimeout(() => setShown(true), GRACE_MS)
    return () => clearTimeout(timer)
  }, [lost])
  return (
    <div role="status">
      {shown && (
        <p className="flex items-center gap-2 bg-warn-soft px-5 py-1.5 text-warn">
          <WifiOff aria-hidden className="size-3.5 shrink-0" />
          Connection to the host lost. This page may be out of date. Reconnecting…
        </p>
      )}
    </div>
  )
}
