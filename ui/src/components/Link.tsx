import { useRouter } from '@tanstack/react-router'
import { type AnchorHTMLAttributes, type MouseEvent, type ReactNode, type Ref, useEffect, useState } from 'react'
import { type ButtonSize, type ButtonVariant, buttonClass } from '../ui/Button.tsx'
import { cx } from '../util/cx.ts'
import { browserHref } from '../util/visited-site.ts'

type Props = AnchorHTMLAttributes<HTMLAnchorElement> & { href: string; ref?: Ref<HTMLAnchorElement> }

/** Goes to an address of `paths` without loading the page again. */
export function useNavigateTo(): (href: string) => void {
  const router = useRouter()
  return href => router.history.push(href)
}

/** A link within the UI. Modified clicks, such as opening a new tab, are left to the browser. */
export function Link({ href, onClick, ...rest }: Props) {
  const go = useNavigateTo()
  const click = (event: MouseEvent<HTMLAnchorElement>) => {
    onClick?.(event)
    const special = event.metaKey || event.ctrlKey || event.shiftKey || event.altKey || event.button !== 0
    if (event.defaultPrevented || special) return
    event.preventDefault()
    go(href)
  }
  return <a {...rest} href={browserHref(href)} onClick={click} />
}

/** Replaces the current page without an entry in the browser's history. */
export function Redirect({ href }: { href: string }) {
  const router = useRouter()
  // Only the first target is used: while the next page loads, this one already sees the new URL.
  const [target] = useState(href)
  useEffect(() => router.history.replace(target), [router, target])
  return null
}

/** A link in text or in a table cell. */
export function TextLink({ className, ...rest }: Props) {
  return <Link {...rest} className={cx('link', className)} />
}

type ButtonLinkProps = Props & { variant?: ButtonVariant; size?: ButtonSize; icon?: ReactNode }

/** A link that looks like a button. */
export function ButtonLink({ variant, size, icon, className, children, ...rest }: ButtonLinkProps) {
  return (
    <Link {...rest} className={cx(buttonClass(variant, size), className)}>
      {icon}
      {children}
    </Link>
  )
}
