import { useEffect, useState } from 'react'

/** A value once it has stayed the same for `ms`, so that the service is not asked at each keystroke. */
export function useSettled(value: string, ms: number): string {
  const [settled, setSettled] = useState(value)
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), ms)
    return () => clearTimeout(timer)
  }, [value, ms])
  return settled
}
