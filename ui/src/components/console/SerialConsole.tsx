import { lazy, Suspense } from 'react'
import { SkeletonPage } from '../../ui/Skeleton.tsx'
import type { SerialProps } from './SerialTerminal.tsx'

const SerialTerminal = lazy(() => import('./SerialTerminal.tsx'))

/** Terminal for the first serial port of a VM. Loads xterm on demand. */
export function SerialConsole(props: SerialProps) {
  return (
    <Suspense fallback={<SkeletonPage label="Loading the terminal" />}>
      <SerialTerminal {...props} key={props.vmId} />
    </Suspense>
  )
}
