import { lazy, Suspense } from 'react'
import { collectingStore, lossStore } from '../api/losses.ts'
import { useStore } from '../stores/create-store.ts'

const Dialog = lazy(async () => ({ default: (await import('./LossDialog.tsx')).LossDialog }))

/** Opens the dialog when requests wait for it, and their bulk action has no further ones. Mounted once. */
export function LossQuestions() {
  const isAsked = useStore(lossStore).length > 0
  const isCollecting = useStore(collectingStore) > 0
  return <Suspense>{isAsked && !isCollecting && <Dialog />}</Suspense>
}
