// Connects bytes and fields: pointing at one highlights both, a click pins them,
// and keys move between them. The pinned target is in the address.
{
  const {el, Section} = kscope;
  const sections = new Map(); // by element
  let pinned = null; // target
  let pointed = null; // the highlighted target
  let anchor = null; // where a range selected with the mouse starts: {section, space, off, end}
  let start = null; // where a range selected with keys starts, which move by leaves
  let drag = null; // where a range starts that is being selected by dragging

  const sectionOf = element => sections.get(element?.closest?.('section'));
  const targetAt = element => {
    const thing = element?.closest?.('.k-grid [data-off], .k-tree [data-off]');
    return thing && sectionOf(thing)?.target(thing) || null;
  };

  // mark gives elements a class and takes it from those that had it before.
  const marked = {lit: [], wash: [], pin: []};
  const mark = (name, elements) => {
    for (const e of marked[name]) e.classList.remove(name);
    for (const e of elements) e.classList.add(name);
    marked[name] = elements;
    if (name !== 'wash' && window.Highlight) CSS.highlights.set(`k-${name}`, new Highlight(...elements.map(textOf).filter(Boolean)));
  };
  // textOf returns the range of the bytes of an element in the text column of its row.
  const textOf = element => {
    let row = element.closest('.k-grid') && element;
    while (row && row.localName !== 'samp') row = row.nextElementSibling;
    if (!row) return null;
    const range = new Range(), text = row.firstChild, {off, end} = element.dataset;
    const first = text.length - 1 - (row.previousElementSibling.dataset.end - 1) % 16; // after blanks in the last row
    range.setStart(text, first + off % 16);
    range.setEnd(text, first + (end - 1) % 16 + 1);
    return range;
  };
  const spansOf = t => t.section.cut(t.space, t.off, t.end).map(span => span.el);
  const linesOf = t => t.node ? [t.node.el] : t.section.leavesIn(t.space, t.off, t.end).map(n => n.el);
  const shapeOf = t => [...spansOf(t), ...linesOf(t)];

  // around returns the elements of a node's parents: all of their lines, and the
  // bytes of the closest parent that has more bytes than the node. The root is
  // excluded, because it has all bytes.
  const around = ({section, node}) => {
    const elements = [];
    let near = null;
    for (let p = node?.parent; p; p = p.parent) {
      elements.push(p.el);
      if (!near && p.depth > 0 && p.space === node.space && p.end - p.off > node.end - node.off) near = p;
    }
    return near ? elements.concat(section.within(near.space, near.off, near.end).map(span => span.el)) : elements;
  };

  const same = (a, b) => a === b || !!a && !!b && a.section === b.section && a.space === b.space &&
    a.node === b.node && a.off === b.off && a.end === b.end;

  // align scrolls the other pane to a target if the panes are next to each other. If
  // the element at is a byte, this scrolls the page, in which the bytes are sticky.
  const align = (t, at) => {
    const grid = t.section.element.querySelector('.k-bytes .k-grid');
    if (!grid || getComputedStyle(grid.parentElement).position !== 'sticky') return;
    if (grid.contains(at)) {
      const line = linesOf(t)[0];
      if (line) scrollTo(line, 'nearest');
      return;
    }
    const byte = spansOf(t)[0]?.getBoundingClientRect(), {top, bottom} = grid.getBoundingClientRect();
    const end = Math.min(bottom, innerHeight);
    if (byte && (byte.top < top || byte.bottom > end)) grid.scrollTop += byte.top - top - (end - top) / 3;
  };

  // follow scrolls a tree of limited height to the line of the byte at. The page does
  // not move, so that the byte stays under the pointer.
  const follow = (t, at) => {
    const line = at?.closest('.k-grid') && linesOf(t)[0];
    if (!line) return;
    const tree = line.closest('.k-tree'), box = line.getBoundingClientRect(), {top, bottom, height} = tree.getBoundingClientRect();
    if (box.top < top || box.bottom > bottom) tree.scrollTop += box.top - top - height / 3;
  };

  // point highlights a target. The card shows it unless something is pinned, and
  // does not cover the element at.
  const point = (t, at) => {
    if (same(t, pointed)) return;
    pointed = t;
    mark('lit', t ? shapeOf(t) : []);
    if (t?.node && t.node.el.contains(at)) align(t, at);
    if (pinned) return;
    if (t) follow(t, at);
    mark('wash', t ? around(t) : []);
    kscope.card?.show(t, false, at);
  };

  // pin pins a target, or null to clear the selection. It scrolls the element
  // reveal into view. The card does not cover the element at.
  const pin = (t, reveal, at = reveal) => {
    pinned = t;
    pointed = null;
    mark('lit', []);
    for (const e of marked.pin) e.removeAttribute('aria-selected');
    mark('pin', t ? shapeOf(t) : []);
    for (const e of marked.pin) if (e.role) e.setAttribute('aria-selected', 'true');
    mark('wash', t ? around(t) : []);
    kscope.card?.show(t, true, at);
    kscope.fragment.write(t);
    if (!t) return;
    t.section.rove(t);
    if (reveal) scrollTo(reveal, 'center');
    align(t, at);
    follow(t, at);
  };
  const unpin = () => pin(null);

  // scrollTo scrolls an element into view. For a line, which may be wider than the
  // window, it uses the name at its start.
  const scrollTo = (element, block) => (element.firstElementChild || element).scrollIntoView({block, inline: 'nearest'});

  // rove makes the target the only element of its grid and its tree that Tab
  // reaches ("roving tabindex").
  Section.prototype.rove = function(t) {
    const leaf = t.node?.first ? t.node : this.leaves.find(n => n.space === t.space && n.off <= t.off && t.off < n.end);
    this.tabStop('grid', leaf?.first);
    this.tabStop('tree', t.node?.el ?? leaf?.el);
  };
  Section.prototype.tabStop = function(part, element) {
    if (!element) return;
    this.stops ??= {};
    this.stops[part]?.setAttribute('tabindex', -1);
    this.stops[part] = element;
    element.setAttribute('tabindex', 0);
  };

  // activate parses a section and adds roles for screen readers: bytes are options
  // of a list, lines are items of a tree.
  const activate = element => {
    const s = new Section(element);
    sections.set(element, s);
    const title = element.dataset.message || element.querySelector('h2')?.textContent || 'message';
    const [grid, tree] = ['.k-grid', '.k-tree'].map(name => element.querySelector(name));
    grid?.setAttribute('role', 'listbox');
    grid?.setAttribute('aria-label', `bytes of ${title}`);
    tree.setAttribute('role', 'tree');
    tree.setAttribute('aria-label', `fields of ${title}`);
    for (const {first} of s.leaves) if (!first.hasAttribute('role')) first.setAttribute('role', 'option');
    for (const n of s.nodes) {
      if (n.el.hasAttribute('role')) continue; // renew has kept its line
      n.el.setAttribute('role', 'treeitem');
      n.el.setAttribute('aria-level', n.depth + 1);
    }
    s.tabStop('grid', s.leaves[0]?.first);
    s.tabStop('tree', s.nodes[0]?.el);
    kscope.copy.offer(s);
    return s;
  };

  // byteAt returns the byte under the pointer.
  const byteAt = e => {
    const element = e.target.closest?.('.k-grid [data-off]');
    const section = sectionOf(element);
    if (!section) return null;
    const {off, end} = section.of.get(element);
    const box = element.getBoundingClientRect();
    const width = box.width / (3 * (end - off) - 1); // of a character
    const i = Math.floor((e.clientX - box.left + width / 2) / (3 * width));
    const at = off + Math.min(Math.max(i, 0), end - off - 1);
    return {section, space: +(element.dataset.space || 0), off: at, end: at + 1};
  };
  const spanning = (a, b) => a && b && a.section === b.section && a.space === b.space
    ? a.section.run(a.space, Math.min(a.off, b.off), Math.max(a.end, b.end)) : null;

  const onDown = e => {
    if (e.button === 0 && e.pointerType !== 'touch' && !e.shiftKey) drag = byteAt(e);
  };
  // Keys scroll other elements under the pointer, so it is ignored until it moves.
  let resting = false;
  const onOver = e => drag || resting || point(targetAt(e.target), e.target);
  const onMove = e => {
    if (resting) {
      resting = false;
      onOver(e);
    }
    if (!e.buttons) drag = null; // the button was released outside of the window
    if (!drag) return;
    const t = spanning(drag, byteAt(e));
    if (!t || t.end - t.off < 2 && !drag.moved) return;
    drag.moved = t;
    mark('lit', shapeOf(t));
  };
  const onUp = () => {
    if (!drag?.moved) return drag = null;
    anchor = drag;
    pin(drag.moved);
  };

  const onClick = e => {
    const dragged = drag?.moved;
    drag = null;
    if (dragged) return;
    const t = targetAt(e.target);
    if (!t || e.target.closest('a, button')) return;
    const at = byteAt(e);
    if (e.shiftKey) {
      const run = spanning(anchor, at);
      if (run) {
        getSelection().removeAllRanges();
        return pin(run);
      }
    } else if (!getSelection().isCollapsed) {
      return; // the click ended the selection of text
    }
    anchor = at ?? t;
    start = null;
    if (same(t, pinned)) return unpin();
    const element = at ? e.target.closest('[data-off]') : t.node.el;
    pin(t, null, element);
    (at ? t.section.stops?.grid : element)?.focus({preventScroll: true});
  };

  // In a grid, all arrow keys move from leaf to leaf. In a tree, they move from
  // line to line and to parents and children.
  const steps = {ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1};
  const walkGrid = (s, leaf, key) => {
    const i = s.leaves.indexOf(leaf);
    if (key === 'Home') return s.leaves[0];
    if (key === 'End') return s.leaves.at(-1);
    return s.leaves[i + steps[key]];
  };
  const walkTree = (s, node, key) => {
    const i = s.nodes.indexOf(node);
    switch (key) {
      case 'Home': return s.nodes[0];
      case 'End': return s.nodes.at(-1);
      case 'ArrowLeft': return node.parent;
      case 'ArrowRight': return s.nodes[i + 1]?.parent === node ? s.nodes[i + 1] : undefined;
      default: return s.nodes[i + steps[key]];
    }
  };
  const onKey = e => {
    if (e.ctrlKey || e.metaKey || e.altKey) return;
    const t = targetAt(e.target);
    if (!t?.node) return;
    if (e.key === 'Enter' || e.key === ' ') {
      e.preventDefault();
      anchor = t;
      return same(t, pinned) ? unpin() : pin(t, null, e.target);
    }
    if (!(e.key in steps || e.key === 'Home' || e.key === 'End')) return;
    e.preventDefault();
    const inGrid = !!e.target.closest('.k-grid');
    const next = (inGrid ? walkGrid : walkTree)(t.section, t.node, e.key);
    if (next) walkTo(t, next, inGrid, e.shiftKey);
  };
  const walkTo = (from, node, inGrid, extend) => {
    const to = from.section.at(node);
    resting = true;
    from.section.rove(to);
    const element = inGrid ? node.first : node.el;
    element.focus({preventScroll: true});
    scrollTo(element, 'nearest');
    if (inGrid && extend) return pin(spanning(start ??= from, to) || to, null, element);
    start = null;
    anchor = to;
    if (pinned) pin(to, null, element);
  };

  // onFocus points at the element with the focus, unless it is part of the pinned
  // target.
  const onFocus = (t, at) => {
    const shown = pinned && t && t.section === pinned.section && t.space === pinned.space &&
      t.off < pinned.end && t.end > pinned.off;
    if (t) resting = true;
    if (t && !shown) point(t, at);
  };

  for (const [event, does] of Object.entries({
    mouseover: onOver,
    focusin: e => onFocus(targetAt(e.target), e.target),
    focusout: e => targetAt(e.target) && point(null),
    pointerdown: onDown,
    pointermove: onMove,
    pointerup: onUp,
    click: onClick,
    keydown: onKey,
  })) document.addEventListener(event, does);
  document.documentElement.addEventListener('mouseleave', () => resting || point(null));

  document.addEventListener('keydown', e => {
    if (e.key === 'Escape' && !e.defaultPrevented && !document.querySelector('dialog[open]')) {
      point(null);
      if (pinned) unpin();
    }
  });
  kscope.keys.push(['← → ↑ ↓ Home End', 'move between bytes or lines'],
    ['Enter', 'pin the byte or line'], ['Shift + arrows', 'select bytes; also by dragging or Shift + click'],
    ['Esc', 'clear the selection']);

  // scan activates new sections and forgets those that are no longer on the page.
  const scan = () => {
    for (const element of sections.keys()) if (!element.isConnected) sections.delete(element);
    if (pinned && !sections.has(pinned.section.element)) pinned = null;
    for (const tree of document.querySelectorAll('section .k-tree')) {
      const element = tree.closest('section');
      if (!sections.has(element)) activate(element);
    }
    document.documentElement.classList.toggle('k-live', sections.size > 0);
  };

  // renew parses a section again after its contents have changed. It unpins targets
  // in it; the caller has to pin them again.
  const renew = element => {
    if (pinned?.section === sections.get(element)) pinned = null;
    for (const name in marked) marked[name] = [];
    return activate(element);
  };

  // step pins the next leaf, or the previous one if by is -1.
  const step = by => {
    const all = pinned.section.leaves;
    const at = all.findIndex(n => n.space === pinned.space && n.end > pinned.off);
    const next = all[at + by];
    if (next) pin(pinned.section.at(next), next.first);
  };

  kscope.bytes = {scan, renew, pin, unpin, step, scrollTo, pinned: () => pinned, sections: () => [...sections.values()]};
  document.addEventListener('DOMContentLoaded', scan);
}
