// Draws the arrows of the election in order when it first becomes visible.
{
  const list = document.querySelector('.election ol');
  if (list && !matchMedia('(prefers-reduced-motion: reduce)').matches) {
    const duration = 150; // milliseconds for each step
    const play = () => {
      for (const animation of list.getAnimations({subtree: true})) animation.cancel();
      list.querySelectorAll('g').forEach((arrow, i) => {
        const timing = {duration, delay: i * duration, easing: 'ease-out'};
        arrow.animate({transform: ['scaleX(0)', 'none']}, {...timing, fill: 'backwards'});
        arrow.closest('a').animate({backgroundColor: ['var(--k-wash)', 'var(--k-wash)']}, timing);
      });
    };
    list.previousElementSibling.append(kscope.el('button', {type: 'button', class: 'x', onclick: play}, 'replay'));
    new IntersectionObserver((entries, observer) => {
      if (!entries.some(e => e.isIntersecting)) return;
      observer.disconnect();
      play();
    }, {rootMargin: '0px 0px -20%'}).observe(list);
  }
}
